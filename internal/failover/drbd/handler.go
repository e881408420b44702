package drbd

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/internal/failover/mirror"
)

// maxHandlers limits the handlers that wait for one answer.
const maxHandlers = 16

// The answers on the socket. A handler that gets neither asks again.
var answers = map[mirror.Verdict]string{mirror.Marked: "marked", mirror.Refused: "refused"}

func socketPath(dir, resource string) string { return filepath.Join(dir, "drbd", resource) }

// listen accepts fence-peer handlers until ctx is done.
func (k *Keeper) listen(ctx context.Context) {
	for ; ctx.Err() == nil; sleep(ctx, pollInterval, nil) {
		err := k.accept(ctx)
		_, due := k.logged.Due("listen")
		if due && ctx.Err() == nil {
			k.Logger.Error("cannot listen for DRBD's fence-peer handler", "err", err)
		}
	}
}

func (k *Keeper) accept(ctx context.Context) error {
	path := socketPath(k.Dir, k.Resource)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	_ = os.Remove(path) // an earlier keeper may have left it
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: path})
	if err != nil {
		return err
	}
	l.SetUnlinkOnClose(false) // by then, it may be the next keeper's
	defer l.Close()
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	for {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		select {
		case k.handlers <- conn:
			k.Wake()
		default:
			_ = conn.Close()
		}
	}
}

// answer ends the pending request.
func (k *Keeper) answer(v mirror.Verdict) {
	for _, conn := range k.waiting {
		_, _ = io.WriteString(conn, answers[v]) // the handler may have been killed
		_ = conn.Close()
	}
	k.waiting = nil
	k.request = ""
}

// FencePeer is DRBD's fence-peer handler. It reports whether the log has marked the other copy
// outdated, and keeps asking for as long as I/O is suspended.
func FencePeer(ctx context.Context, dir, resource string) bool {
	for ; ctx.Err() == nil; sleep(ctx, time.Second, nil) {
		answer := ask(ctx, socketPath(dir, resource))
		if answer != "" {
			return answer == answers[mirror.Marked]
		}
		s, err := Read(ctx, resource)
		if err == nil && !s.Suspended {
			return false
		}
	}
	return false
}

func ask(ctx context.Context, socket string) string {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return ""
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	answer, _ := io.ReadAll(conn) // without an answer, the caller asks again
	return string(answer)
}
