package host

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/loglimit"
)

// Reset resets this host at once, without stopping anything. In the time left it lets the
// disks take in what was written; with none it does not, for another host may have them by now.
// When it returns, the kernel has refused.
func Reset(left time.Duration) error {
	if left > 0 {
		done := make(chan struct{})
		go func() {
			unix.Sync()
			close(done)
		}()
		select {
		case <-done:
		case <-time.After(left / 2):
		}
	}
	err := os.WriteFile("/proc/sysrq-trigger", []byte("b"), 0)
	err = errors.Join(err, unix.Reboot(unix.LINUX_REBOOT_CMD_RESTART)) // there is no third way
	return futago.Errorf(futago.CodeForbidden, "this process lacks permission to reset the host").Wrap(err).
		WithAction("power it off manually at once: another host is about to start the groups that run here")
}

// reset resets the host, or says what is to be done instead. left is the time in which it may
// still write to its disks.
func (o *Options) reset(why string, left time.Duration, log *repeats) error {
	if o.Fence == nil {
		log.error("this host would have to be reset, which its configuration forbids", "why", why, "action", "stop the group manually before it runs elsewhere")
		return nil
	}
	log.error("resetting this host", "why", why)
	err := o.Fence(why, left)
	if err != nil {
		log.error("cannot reset this host", "err", err)
	}
	return err
}

// repeats logs errors that may come again and again, and says each once a minute.
type repeats struct {
	log  *slog.Logger
	said *loglimit.Log
}

func newRepeats(l *slog.Logger) *repeats { return &repeats{l, loglimit.New(time.Now)} }

func (r *repeats) error(message string, args ...any) {
	if left, ok := r.said.Due(message + fmt.Sprint(args...)); ok {
		if left > 0 {
			args = append(args, "repeated", left)
		}
		r.log.Error(message, args...)
	}
}

// Power shuts this host down in order, or starts it anew.
func Power(f futago.GroupFinal) error {
	verb := "reboot"
	if f == futago.FinalShutdown {
		verb = "poweroff"
	}
	out, err := exec.Command("systemctl", "--no-block", verb).CombinedOutput() //nolint:noctx // the host goes down
	if err == nil {
		return nil
	}
	if out2, err := exec.Command(verb).CombinedOutput(); err != nil { //nolint:noctx,gosec // the host goes down
		return futago.Errorf(futago.CodeInternal, "%s: %s%s", verb, out, out2).Wrap(err).WithAction("run the command manually")
	}
	return nil
}
