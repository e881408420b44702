package jobalerts_test

import (
	"os"
	"syscall"
	"testing"
	"time"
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
