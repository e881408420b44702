package shim

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/futago/futago/internal/futago"
)

// scriptVariable names the script's file to its interpreter: every shell can expand it.
const scriptVariable = "FUTAGO_SCRIPT"

// script is where the run's script is.
func (h *holder) script() string {
	return filepath.Join(h.run.Dir(), "script"+scriptSuffix(h.run.Run.Command))
}

// line returns what the shell has to run, and writes the script for it.
func (h *holder) line() (string, error) {
	o := &h.run.Run
	if o.Script == "" {
		return nativeLine(o)
	}
	path := h.script()
	text, command := nativeScript(o)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return "", err
	}
	if err := h.user.own(path); err != nil {
		return "", err
	}
	return strings.TrimSpace(interpreter(cmp.Or(o.Command, command)) + ` "` + expand(scriptVariable) + `"`), nil
}

// wholeFile takes both streams of a command, for ever or until the first error. It is safe
// for concurrent use.
type wholeFile struct {
	mu     sync.Mutex
	f      *os.File
	failed error
}

// openWhole opens the file with the rights of the user: whoever can place a link there
// must not write by it what he could not write himself.
func (u *user) openWhole(o *futago.RunOrder) (*wholeFile, error) {
	path := o.OutputFile
	if !filepath.IsAbs(path) {
		dir := o.Directory
		if dir == "" {
			dir = u.directory()
		}
		path = filepath.Join(dir, path)
	}
	how := os.O_CREATE | os.O_WRONLY | os.O_APPEND
	if !o.AppendFile {
		how |= os.O_TRUNC
	}
	w := &wholeFile{}
	err := u.do(func() (err error) {
		w.f, err = os.OpenFile(path, how, 0o644)
		return err
	})
	return w, err
}

// Write implements [io.Writer]. It never fails: the command must not notice.
func (w *wholeFile) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failed == nil {
		_, w.failed = w.f.Write(p)
	}
	return len(p), nil
}

// errSlow tells that a write is under way, and nobody knows for how long.
var errSlow = errors.New("its disk is not responding")

// err returns why the file is not complete, at once.
func (w *wholeFile) err() error {
	if w == nil {
		return nil
	}
	if !w.mu.TryLock() {
		return errSlow
	}
	defer w.mu.Unlock()
	return w.failed
}

func send(w io.Writer, res futago.RunResult) error { return json.NewEncoder(w).Encode(res) }
