package mirrorlab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cloudsoda/go-smb2"

	"github.com/futago/futago/integration/lab"
)

const (
	shareAddress = "192.0.2.20"
	writePause   = 500 * time.Millisecond
	// replyTimeout is how long the client waits before it reconnects.
	replyTimeout = 20 * time.Second
)

// smbClient writes numbered files.
type smbClient struct {
	host *lab.Host

	mu      sync.Mutex // guards flushed
	flushed []flushedFile
}

// flushedFile is a file whose flush the server has acknowledged.
type flushedFile struct {
	name string
	at   time.Time
}

func content(name string) []byte { return bytes.Repeat([]byte(name), 500) }

// session calls next on one connection until it is done or fails.
func (c *smbClient) session(ctx context.Context, next func(*smb2.Share) (done bool, _ error)) error {
	dial, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	conn, err := c.host.DialContext(dial, "tcp", shareAddress+":445")
	if err != nil {
		return err
	}
	defer conn.Close()
	silence := time.AfterFunc(replyTimeout, func() { _ = conn.Close() })
	defer silence.Stop()
	dialer := smb2.Dialer{Initiator: &smb2.NTLMInitiator{User: "anna", Password: "secret"}}
	session, err := dialer.DialConn(ctx, conn, shareAddress)
	if err != nil {
		return err
	}
	share, err := session.Mount("files")
	for done := false; err == nil && !done; {
		silence.Reset(replyTimeout)
		done, err = next(share)
	}
	return err
}

func (c *smbClient) write(ctx context.Context) {
	for number := 0; ctx.Err() == nil; time.Sleep(writePause) {
		_ = c.session(ctx, func(share *smb2.Share) (bool, error) { // a fault ends the session
			number++
			err := c.writeFile(share, fmt.Sprintf("%06d", number))
			time.Sleep(writePause)
			return ctx.Err() != nil, err
		})
	}
}

func (c *smbClient) writeFile(share *smb2.Share, name string) error {
	f, err := share.Create(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.Write(content(name)); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.flushed = append(c.flushed, flushedFile{name, time.Now()})
	return nil
}

func (c *smbClient) files() []flushedFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.flushed
}

// verify reads files back.
func (c *smbClient) verify(ctx context.Context, files []flushedFile) error {
	return c.session(ctx, func(share *smb2.Share) (bool, error) {
		name := files[0].name
		files = files[1:]
		got, err := share.ReadFile(name)
		if !bytes.Equal(got, content(name)) {
			err = errors.Join(err, fmt.Errorf("flushed file %s is lost or damaged", name))
		}
		return len(files) == 0, err
	})
}

// outage is the longest time between two flushes.
func outage(files []flushedFile) (longest time.Duration) {
	for i := 1; i < len(files); i++ {
		longest = max(longest, files[i].at.Sub(files[i-1].at))
	}
	return longest.Round(100 * time.Millisecond)
}
