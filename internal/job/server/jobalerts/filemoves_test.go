package jobalerts_test

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
)

// moveAway makes the watched directory disappear, as one below a mount point does.
func (b *inbox) moveAway() (restore func()) {
	b.Must(os.Rename(b.dir, b.dir+".away"))
	return func() { b.Must(os.Rename(b.dir+".away", b.dir)) }
}

// unmount leaves an empty directory of another file system in place of the watched one.
func (b *inbox) unmount() (restore func()) {
	mountPoint := b.TempDir()
	var bare, disk syscall.Stat_t
	b.Must(syscall.Stat(mountPoint, &bare))
	b.Must(syscall.Stat(b.dir, &disk))
	if bare.Dev == disk.Dev {
		b.Skip("needs a second file system")
	}
	moveBack := b.moveAway()
	b.Must(os.Symlink(mountPoint, b.dir))
	return func() {
		b.Must(os.Remove(b.dir))
		moveBack()
	}
}

func TestSimFileOnAnAbsentDiskIsNotGone(t *testing.T) {
	const away = "is missing or unmounted"
	for name, leave := range map[string]func(*inbox) func(){"missing": (*inbox).moveAway, "unmounted": (*inbox).unmount} {
		t.Run(name, func(t *testing.T) {
			runInbox(t, "", "", func(b *inbox) {
				b.deliver("local.csv")
				id := openSession(b.Sim, "u")
				restore := leave(b)
				b.wantStop(id, away)
				time.Sleep(settling)
				restore()
				time.Sleep(settling)
				b.wantStart(mustPaste(b.Sim, "retry "+id).Session)
				b.play()

				setUnit(b.Sim, "{id: u, jobs: [{id: load, on: n2, start_within: 45s, run: {command: 'fetch {{trigger.path}}'}}]}")
				b.deliver("remote.csv")
				id = openSession(b.Sim, "u")
				time.AfterFunc(5*time.Second, leave(b))
				b.wantStart(id)

				restore = leave(b)
				b.wantStop(id, away) // it is not back in time
				restore()
				time.Sleep(settling)
				b.remove("remote.csv")
				b.wantStop(mustPaste(b.Sim, "retry "+id).Session, "is gone")
			})
		})
	}
}

// deliverElsewhere has another host of n1 take the record and report a file, unknown to the inbox's agent.
func (b *inbox) deliverElsewhere(name string) {
	const journal = "other-host"
	triggers := b.Leader().Triggers
	order, _ := triggers.Watches([]futago.FacilityID{"n1"})
	watch := order.Watches[0]
	_, err := triggers.ClaimFiles(b.Context(), consumed.Claim{Watch: watch, Journal: journal, Now: b.began})
	b.Must(err)

	b.put(name)
	path := filepath.Join(b.dir, name)
	info, err := os.Stat(path)
	b.Must(err)
	_, err = triggers.ReportFiles(b.Context(), journal, consumed.Report{
		Watch:   watch,
		Journal: journal,
		Found:   &futago.FileFound{Trigger: watch.Trigger, Facility: "n1", Journal: journal, Number: uint64(b.size), Path: path, Size: info.Size(), ModTime: info.ModTime().UTC()},
		Files:   map[string]consumed.File{path: {Size: info.Size(), ModTime: info.ModTime().UnixNano()}},
	})
	b.Must(err)
}

func TestSimReturningHostChecksAnotherHostsFile(t *testing.T) {
	for _, node := range []string{"n1", "n2"} {
		t.Run(node, func(t *testing.T) {
			runInbox(t, "", "", func(b *inbox) {
				setUnit(b.Sim, "{id: u, jobs: [{id: load, on: "+node+", run: {command: 'load {{trigger.path}}'}}]}")
				b.deliverElsewhere("a.csv")
				b.wantStart(openSession(b.Sim, "u"))
				b.play()
				time.Sleep(settling)
				b.has("a", "")

				b.deliverElsewhere("b.csv")
				b.put("b.csv")
				b.wantStop(openSession(b.Sim, "u"), "has changed")
			})
		})
	}
}

func TestSimFileChangesWhileItsCheckAsksTheLeader(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliverElsewhere("a.csv")
		b.cutOff.Store(true)
		time.AfterFunc(200*time.Millisecond, func() {
			b.write(filepath.Join(b.dir, "a.csv"))
			b.cutOff.Store(false)
		})
		b.wantStop(openSession(b.Sim, "u"), "has changed")
	})
}
