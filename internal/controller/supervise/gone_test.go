package supervise_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/test/tier"
)

// A process that waits for a disk cannot be ended, but it is harmless once it was
// killed. That is known whoever killed it.
func TestGone_HangingDisk(t *testing.T) {
	tier.Lab(t)
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	d, err := l.Host("a").FaultyDisk()
	if errors.Is(err, lab.ErrUnsupported) {
		tier.Lacks(t, "%v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	for name, kill := range map[string]func(p *supervise.Process) error{
		"killed here":       (*supervise.Process).Kill,
		"killed by another": func(p *supervise.Process) error { return unix.Kill(p.PID(), unix.SIGKILL) },
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := startReady(t, role("write", filepath.Join(d.Path(), "file")))
			if err := d.Set(lab.DiskFault{Hang: true}); err != nil {
				t.Fatal(err)
			}
			until(t, "the process waits for the disk", func() bool {
				c, err := d.Calls()
				return err == nil && c.Waiting == 1
			})
			if supervise.CannotRun(p.PID()) {
				t.Fatal("a process that hangs is taken for dead before it is killed")
			}
			if err := kill(p); err != nil {
				t.Fatal(err)
			}
			wait(t, "gone", p.Gone())
			first := p.Exit()
			select {
			case <-p.Done():
				t.Error("it ended: this test shows nothing")
			default:
			}
			if err := d.Set(lab.DiskFault{}); err != nil {
				t.Fatal(err)
			}
			wait(t, "done", p.Done())
			if last := p.Exit(); last.String() != "killed by signal 9" || last.At != first.At ||
				first.String() != last.String() && first.String() != "ended" { // the thread that waits may be the only one left
				t.Errorf("first %+v, then %+v", first, last)
			}
		})
	}
}

// What was passed to a process and it closes must be closed, whatever the thread of
// Attach has of it.
func TestAttach_KeepsNothingOpen(t *testing.T) {
	for range 20 { // the thread is another each time
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		o := role("tidy")
		o.Files = []*os.File{w}
		p, _ := startReady(t, o)
		w.Close()
		if err := r.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadAll(r); err != nil {
			t.Error(err)
		}
		if !exists(p.PID()) {
			t.Error("it has ended: this test shows nothing")
		}
	}
}
