package smbregister

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	smb2 "github.com/cloudsoda/go-smb2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

// DefaultTimeout bounds one operation whose context has no nearer end.
const DefaultTimeout = 2 * time.Second

// Options say which register to use, and how.
type Options struct {
	Address  Address
	Password string
	// Timeout bounds each operation; DefaultTimeout if zero.
	Timeout time.Duration
	// Dial replaces the dialler, for tests; nil for TCP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Book has the server's last known address. It may be nil.
	Book *dial.Book
}

// Register is the record in one directory of a share. It is safe for concurrent
// use. Close it to give its connections back.
type Register struct {
	address  Address
	password string
	timeout  time.Duration
	dial     func(ctx context.Context, network, address string) (net.Conn, error)

	tidying sync.Mutex // held by the one who removes old versions
	tasks   sync.WaitGroup
	ctx     context.Context //nolint:containedctx // the life of the tasks
	cancel  context.CancelFunc

	mu      sync.Mutex // guards what follows
	idle    []*session
	closed  bool
	flushed string // the last name that the server was made to flush
	refused struct {
		at  time.Time
		err error
	}
}

var _ register.Register = (*Register)(nil)

// New returns the register; it does not connect. An error is a *futago.Error
// with CodeInvalid.
func New(o Options) (*Register, error) {
	// A round trip checks every part of the address.
	a, err := ParseAddress(o.Address.String())
	if err != nil {
		return nil, err
	}
	r := &Register{address: a, password: o.Password, timeout: o.Timeout, dial: o.Dial}
	if r.timeout <= 0 {
		r.timeout = DefaultTimeout
	}
	if r.dial == nil {
		const idle = 5 * time.Second
		r.dial = o.Book.Via(net.Dialer{KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: idle, Interval: idle, Count: 3}})
	}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r, nil
}

// Close closes idle connections and waits for the removal of old versions.
// Operations under way are not disturbed.
func (r *Register) Close() error {
	r.cancel()
	r.mu.Lock()
	idle := r.idle
	r.idle, r.closed = nil, true
	r.mu.Unlock()
	for _, s := range idle {
		s.drop()
	}
	r.tasks.Wait()
	return nil
}

// Read implements [register.Register].
func (r *Register) Read(ctx context.Context) (register.Record, error) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	return r.read(ctx)
}

func (r *Register) read(ctx context.Context) (rec register.Record, err error) {
	err = r.on(ctx, func(share *smb2.Share) (err error) {
		rec, err = r.newest(share)
		return err
	})
	switch {
	case err == nil:
		return rec, nil
	case errors.Is(err, fs.ErrNotExist):
		return rec, outcome(register.ErrMissing, fmt.Errorf("%s holds none", r.address))
	default:
		return rec, outcome(register.ErrUnavailable, r.explain(err))
	}
}

// CompareAndSet implements [register.Register]. It makes one attempt.
func (r *Register) CompareAndSet(ctx context.Context, old, next register.Record) (register.Record, error) {
	next, err := next.After(old)
	if err != nil {
		return register.Record{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	// This look must come before anything is written, see the package's comment.
	cur, err := r.read(ctx)
	switch {
	case err != nil:
		return register.Record{}, err
	case cur == next:
		return next, nil // the same write again
	case !cur.Same(old):
		return register.Record{}, &register.ConflictError{Current: cur}
	}
	if err := r.write(ctx, next, versionName(next.Version)); !errors.Is(err, errTaken) {
		return next, err
	}
	if cur, err = r.read(ctx); err != nil {
		return register.Record{}, outcome(register.ErrConflict, err)
	}
	return register.Record{}, &register.ConflictError{Current: cur}
}

// Create implements [register.Register]. It makes one attempt, and makes the
// directory if there is none. A server on which a rename is no compare-and-set is
// refused with CodeIncompatible.
func (r *Register) Create(ctx context.Context, first register.Record) (register.Record, error) {
	first.Version = 1
	if err := first.Validate(); err != nil {
		return register.Record{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	var l listing
	err := r.on(ctx, func(share *smb2.Share) (err error) {
		if l, err = r.list(share); errors.Is(err, fs.ErrNotExist) {
			err = makeAll(share, r.address.Dir)
		}
		return err
	})
	switch {
	case err != nil:
		return register.Record{}, outcome(register.ErrUnavailable, r.explain(err))
	case l.name() != "":
		err = errTaken
	default:
		if err := r.prove(ctx, first); err != nil {
			return register.Record{}, outcome(register.ErrUnavailable, r.explain(err))
		}
		err = r.write(ctx, first, firstName)
	}
	if errors.Is(err, errTaken) {
		err = outcome(register.ErrExists, fmt.Errorf("in %s", r.address))
	}
	return first, err
}

// prove makes sure of what everything rests on: that this server replaces no
// directory that holds something.
func (r *Register) prove(ctx context.Context, rec register.Record) error {
	content, err := encode(rec)
	if err != nil {
		return err
	}
	rec.Nonce = register.NewNonce()
	there := newName(rec)
	rec.Version++
	other := newName(rec)
	err = r.on(ctx, func(share *smb2.Share) error {
		if err := r.draft(share, there, content); err != nil {
			return err
		}
		return r.draft(share, other, content)
	})
	if err == nil {
		err = r.rename(ctx, other, there)
	}
	r.tidy(there, other) //nolint:contextcheck // it goes on without the caller
	switch {
	case errors.Is(err, errTaken):
		return nil
	case err == nil:
		return futago.Errorf(futago.CodeIncompatible, "%s replaces directories that hold something: two managers could win one vote", r.address.server()).
			WithAction("use a share of another server, or a witness")
	default:
		return err
	}
}

// makeAll makes a directory and those above it.
func makeAll(share *smb2.Share, dir string) error {
	var at []string
	for name := range strings.SplitSeq(dir, "/") {
		at = append(at, name)
		if err := share.Mkdir(path(at...), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// errTaken: the name is another record's.
var errTaken = errors.New("the name is taken")

// write makes rec appear under a name. Errors: errTaken, ErrAmbiguous, and
// ErrUnavailable for a record that certainly does not appear.
func (r *Register) write(ctx context.Context, rec register.Record, name string) error {
	content, err := encode(rec)
	if err != nil {
		return err
	}
	draft := newName(rec)
	if err = r.on(ctx, func(share *smb2.Share) error { return r.draft(share, draft, content) }); err == nil {
		err = r.rename(ctx, draft, name)
	}
	switch {
	case errors.Is(err, register.ErrAmbiguous):
		// The rename may come yet, and must not find an empty draft then.
		r.tidy() //nolint:contextcheck // it goes on without the caller
		return err
	case err != nil:
		r.tidy(draft) //nolint:contextcheck // it goes on without the caller
		if errors.Is(err, errTaken) {
			return err
		}
		return outcome(register.ErrUnavailable, r.explain(err))
	}
	r.tidy() //nolint:contextcheck // it goes on without the caller
	got, err := r.read(ctx)
	switch {
	case err != nil:
		return outcome(register.ErrAmbiguous, err)
	case got != rec:
		// Others have written upon it, or it took the place of a removed one.
		return outcome(register.ErrAmbiguous, fmt.Errorf("overtaken by %v", got))
	default:
		return nil
	}
}

// draft writes and flushes a record where nobody looks for it.
func (r *Register) draft(share *smb2.Share, name string, content []byte) error {
	if err := share.Mkdir(path(r.address.Dir, name), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	f, err := share.OpenFile(path(r.address.Dir, name, fileName), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// renameTries and renamePause outlast a virus scanner that looks into the new
// record: servers rename no directory in which something is open.
const (
	renameTries = 10
	renamePause = 5 * time.Millisecond
)

// rename is the compare-and-set. Errors: errTaken, ErrAmbiguous; anything else
// says that the server has refused, or was not asked.
func (r *Register) rename(ctx context.Context, from, to string) error {
	for n := 1; ; n++ {
		err := r.renameOnce(ctx, from, to)
		if !errors.Is(err, fs.ErrPermission) && status(err) != statusSharingViolation || n == renameTries {
			return err
		}
		select {
		case <-time.After(renamePause):
		case <-ctx.Done():
			return err
		}
	}
}

func (r *Register) renameOnce(ctx context.Context, from, to string) error {
	s, _, err := r.take(ctx)
	if err != nil {
		return err
	}
	err = s.share.WithContext(ctx).Rename(path(r.address.Dir, from), path(r.address.Dir, to))
	r.give(s, err)
	switch {
	case err == nil, status(err) == statusSharingViolation:
		return err
	case status(err) == statusDirectoryNotEmpty, errors.Is(err, fs.ErrExist):
		return errTaken
	case !errors.Is(err, fs.ErrPermission):
		return outcome(register.ErrAmbiguous, r.explain(err))
	}
	// Windows says so of a name that is taken, and all servers of what is forbidden.
	if r.on(ctx, func(share *smb2.Share) error {
		_, err := share.Stat(path(r.address.Dir, to))
		return err
	}) == nil {
		return errTaken
	}
	return err
}
