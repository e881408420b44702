package fileserver

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// Directory is where the running monitors of a host are registered.
const Directory = "/run/futago/monitors"

// registration is the file of a running monitor. It holds its state. The process must not
// open the file a second time, for the lock ends when any descriptor of it is closed.
type registration struct{ *os.File }

const statePaused = "paused"

// register makes this process the one monitor for an ID. Where another one is, its
// process id is returned, and no registration.
func register(dir, id string) (r registration, other int, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return r, 0, err
	}
	for {
		// Others could lock what they can open.
		f, err := os.OpenFile(filepath.Join(dir, id), os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			return r, 0, err
		}
		err = unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
		if errors.Is(err, unix.EAGAIN) || errors.Is(err, unix.EACCES) {
			other, err = holder(f)
			_ = f.Close()
			if err == nil && other == 0 {
				continue // it has just ended
			}
			return r, other, err
		}
		if err == nil && current(f) {
			r = registration{f}
			return r, 0, r.set("")
		}
		_ = f.Close()
		if err != nil {
			return r, 0, err
		}
	}
}

// current reports whether a file still is the one of its name: a monitor removes it when
// it ends.
func current(f *os.File) bool {
	a, err := f.Stat()
	b, berr := os.Stat(f.Name())
	return err == nil && berr == nil && os.SameFile(a, b)
}

// set writes the state.
func (r registration) set(state string) error {
	if err := r.Truncate(0); err != nil {
		return err
	}
	_, err := r.WriteAt([]byte(state), 0)
	return err
}

// end removes the registration.
func (r registration) end() error { return errors.Join(os.Remove(r.Name()), r.Close()) }

// holder returns the process that holds the lock, 0 for none.
func holder(f *os.File) (int, error) {
	l := unix.Flock_t{Type: unix.F_WRLCK}
	if err := unix.FcntlFlock(f.Fd(), unix.F_GETLK, &l); err != nil || l.Type == unix.F_UNLCK {
		return 0, err
	}
	return int(l.Pid), nil
}

// find returns the process and the state of the monitor for an ID, 0 if none runs.
func find(dir, id string) (pid int, state string, err error) {
	f, err := os.Open(filepath.Join(dir, id))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, "", nil
	}
	if err != nil {
		return 0, "", err
	}
	defer f.Close()
	if pid, err = holder(f); err != nil || pid == 0 {
		return 0, "", err
	}
	b, err := io.ReadAll(f)
	return pid, string(b), err
}

// controlLook is how often it is looked whether a monitor has done as it was told.
const controlLook = 20 * time.Millisecond

// tell sends a signal to the monitor for an ID, and waits until it is ended, or has the
// state, as it was told; ok says whether that came. It returns 0 if there is no monitor.
func tell(dir, id string, s os.Signal, patience time.Duration, done func(ended bool, state string) bool) (pid int, ok bool, err error) {
	if pid, _, err = find(dir, id); err != nil || pid == 0 {
		return 0, false, err
	}
	p, err := os.FindProcess(pid)
	if err != nil {
		return pid, false, err
	}
	defer func() { _ = p.Release() }()
	// If the lock is still held by that number now, p is the process that holds it.
	if again, _, err := find(dir, id); err != nil || again != pid {
		return 0, false, err
	}
	if err := p.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return pid, false, err
	}
	for end := time.Now().Add(patience); ; time.Sleep(controlLook) {
		now, state, err := find(dir, id)
		if err != nil {
			return pid, false, err
		}
		if ok := done(now != pid, state); ok || now != pid {
			return pid, ok, nil
		}
		if time.Now().After(end) {
			return pid, false, nil
		}
	}
}
