package nodehost

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/failover/groupdef"
)

const (
	// messageSocket is in the run directory. Only the service's own user can write to it.
	messageSocket = "monitors.sock"
	// maxWaitingMessages is how many messages wait for a leader. Later ones are only in the journal.
	maxWaitingMessages = 100
	messageTimeout     = 5 * time.Second
	messageRetry       = 2 * time.Second
)

// SendMessage hands a message of sambamon or nfsmon to futago-groups. It fails unless this host is a pair's node.
func SendMessage(ctx context.Context, runDir string, m groupdef.MonitorMessage) error {
	m.Text = m.Text[:min(len(m.Text), groupdef.MaxMessageBytes)]
	datagram, err := json.Marshal(m)
	if err != nil {
		return err
	}
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "unixgram", filepath.Join(runDir, messageSocket))
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_, err = conn.Write(datagram)
	return err
}

// RelayMessages passes those messages on to the leader in order, until ctx ends.
func (n *Node) RelayMessages(ctx context.Context, runDir string) {
	conn, err := listenForMessages(filepath.Join(runDir, messageSocket))
	if err != nil {
		n.log.Warn("the messages of sambamon and nfsmon cannot become events", "err", err)
		return
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	waiting := make(chan groupdef.MonitorMessage, maxWaitingMessages)
	var sender sync.WaitGroup
	defer sender.Wait()
	defer close(waiting)
	sender.Go(func() {
		for m := range waiting {
			n.deliver(ctx, m)
		}
	})
	datagram := make([]byte, groupdef.MaxEventBytes)
	for {
		size, err := conn.Read(datagram)
		if err != nil {
			return
		}
		var m groupdef.MonitorMessage
		if json.Unmarshal(datagram[:size], &m) != nil {
			continue
		}
		select {
		case waiting <- m:
		default:
			n.log.Warn("too many messages wait for a leader, so this one is no event", "message", m.Text)
		}
	}
}

func listenForMessages(path string) (*net.UnixConn, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	conn, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path})
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// deliver repeats a message until a leader takes or refuses it.
func (n *Node) deliver(ctx context.Context, m groupdef.MonitorMessage) {
	for ctx.Err() == nil {
		attempt, cancel := context.WithTimeout(ctx, messageTimeout)
		err := n.route.uplink().Try(attempt, groupdef.EventPath, groupdef.NodeEvent{Message: &m}, nil, 0)
		timedOut := attempt.Err() != nil
		cancel()
		if err == nil {
			return
		}
		if !timedOut && !uplink.Passing(err) {
			n.log.Warn("the leader has refused an event", "event", m.Text, "err", err)
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(messageRetry):
		}
	}
}
