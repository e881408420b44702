package smbregister

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"time"

	smb2 "github.com/cloudsoda/go-smb2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

const (
	// idleTimeout is after how long an unused connection is not trusted any more:
	// servers close them.
	idleTimeout = time.Minute
	// maxIdle is enough for a read and a write under way at once.
	maxIdle = 2
	// refusedPause keeps a wrong password from knocking at every heartbeat: directory
	// services lock accounts for that.
	refusedPause = 10 * time.Minute
)

// session is one connection, signed in and with the share mounted. One operation
// uses it at a time.
type session struct {
	conn   net.Conn
	share  *smb2.Share
	usedAt time.Time
}

// drop closes the connection. What was asked for on it may still be done.
func (s *session) drop() { _ = s.conn.Close() }

// take returns a session for one operation; fresh says that it was just made.
func (r *Register) take(ctx context.Context) (s *session, fresh bool, err error) {
	r.mu.Lock()
	refused := r.refused
	if n := len(r.idle); n > 0 {
		s, r.idle = r.idle[n-1], r.idle[:n-1]
	}
	r.mu.Unlock()
	switch {
	case s != nil && time.Since(s.usedAt) < idleTimeout:
		return s, false, nil
	case s != nil:
		s.drop()
	case refused.err != nil && time.Since(refused.at) < refusedPause:
		return nil, false, refused.err
	}
	s, err = r.connect(ctx)
	if code := futago.CodeOf(err); code == futago.CodeUnauthorized {
		r.mu.Lock()
		r.refused.at, r.refused.err = time.Now(), err
		r.mu.Unlock()
	}
	return s, true, err
}

// give takes a session back after an operation.
func (r *Register) give(s *session, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !answered(err) || r.closed || len(r.idle) == maxIdle {
		s.drop()
		return
	}
	s.usedAt = time.Now()
	r.idle = append(r.idle, s)
}

// connect takes about six round trips.
func (r *Register) connect(ctx context.Context) (*session, error) {
	conn, err := r.dial(ctx, "tcp", r.address.dial())
	if err != nil {
		return nil, r.explain(err)
	}
	share, err := r.mount(ctx, conn)
	if err != nil {
		_ = conn.Close()
		return nil, r.explain(err)
	}
	return &session{conn: conn, share: share}, nil
}

// mount signs in and connects to the share. The library believes the server, and panics for
// some answers that no server should give.
func (r *Register) mount(ctx context.Context, conn net.Conn) (_ *smb2.Share, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the server does not speak SMB: %v", p)
		}
	}()
	d := smb2.Dialer{
		Negotiator: smb2.Negotiator{RequireMessageSigning: true},
		Initiator:  &smb2.NTLMInitiator{User: r.address.User, Password: r.password, Domain: r.address.Domain},
	}
	s, err := d.DialConn(ctx, conn, r.address.server())
	if err != nil {
		return nil, err
	}
	return s.WithContext(ctx).Mount(r.address.Share)
}

// on runs f, which may be repeated without harm, on a session. A kept connection
// may have died unnoticed; then another one is made.
func (r *Register) on(ctx context.Context, f func(*smb2.Share) error) error {
	for {
		s, fresh, err := r.take(ctx)
		if err != nil {
			return err
		}
		err = f(s.share.WithContext(ctx))
		r.give(s, err)
		if fresh || answered(err) || ctx.Err() != nil {
			return err
		}
	}
}

// list reads the register's directory, and sees to it that what it shows is on the
// server's disk. It is opened for writing: a share that takes no record is no
// register, and says so before one is needed.
func (r *Register) list(share *smb2.Share) (l listing, err error) {
	dir, err := share.OpenFile(path(r.address.Dir), os.O_RDWR, 0o700)
	if err != nil {
		return l, err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	entries, err := dir.Readdir(-1)
	if err != nil {
		return l, err
	}
	l = readListing(entries)
	r.mu.Lock()
	flushed := r.flushed == l.name()
	r.mu.Unlock()
	if flushed {
		return l, nil
	}
	if err := dir.Sync(); err != nil {
		return l, err
	}
	r.mu.Lock()
	r.flushed = l.name()
	r.mu.Unlock()
	return l, nil
}

// newest returns the record, [fs.ErrNotExist] for none.
func (r *Register) newest(share *smb2.Share) (register.Record, error) {
	var last string
	for {
		l, err := r.list(share)
		if err != nil {
			return register.Record{}, err
		}
		name := l.name()
		if name == "" {
			return register.Record{}, fs.ErrNotExist
		}
		b, err := share.ReadFile(path(r.address.Dir, name, fileName))
		if errors.Is(err, fs.ErrNotExist) && name != last {
			last = name // it was overtaken and removed meanwhile
			continue
		}
		file := r.address.Dir + "/" + name + "/" + fileName
		if errors.Is(err, fs.ErrNotExist) {
			return register.Record{}, damaged(file, errors.New("it is missing"))
		}
		if err != nil {
			return register.Record{}, err
		}
		return decode(file, l.newest, b)
	}
}

func encode(rec register.Record) ([]byte, error) {
	b, err := json.Marshal(rec)
	return atomicfile.Summed(b), err
}

// decode reads the record of a version, 0 for the first.
func decode(file string, version uint64, b []byte) (rec register.Record, err error) {
	if b, err = atomicfile.Unsummed(file, b); err == nil {
		err = json.Unmarshal(b, &rec)
	}
	if err == nil {
		err = rec.Validate()
	}
	if err == nil && rec.Version != max(version, 1) {
		err = fmt.Errorf("it holds version %d", rec.Version)
	}
	if err != nil {
		return register.Record{}, damaged(file, err)
	}
	return rec, nil
}

func damaged(file string, err error) error {
	return futago.Errorf(futago.CodeCorrupt, "%s on the share is not a record", file).Wrap(err).
		WithAction("never put an older copy there; read about futago seize in futago help third-vote")
}
