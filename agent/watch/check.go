package watch

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/agent/glob"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/text/bytetext"
)

// CheckFile returns why an order must not start with what the path of its arrival holds now.
// It waits for a writer. The leader has a file on another node checked before it grants the start.
func (w *Watches) CheckFile(node futago.FacilityID, o *futago.RunOrder) error {
	c, found := consumed.CheckOf(o)
	if !found || c.Node != node {
		return nil
	}
	for began := time.Now(); ; {
		err := w.check(c)
		if !awaitsWriter(err) || time.Since(began) >= consumed.WriterGrace {
			return err
		}
		select {
		case <-w.ctx.Done():
			return err
		case <-time.After(time.Second):
		}
	}
}

func awaitsWriter(err error) bool { return err != nil && fact.Is(fact.InError(err), workfact.FileOpen) }

// takeCheck begins a check for a run on another node, and reports whether it is new. The caller holds mu.
func (w *Watches) takeCheck(t futago.Topic) bool {
	var c consumed.Check
	if w.checking[t.Number] || len(w.checking) >= consumed.MaxChecks || json.Unmarshal([]byte(t.FileCheck), &c) != nil {
		return false
	}
	w.checking[t.Number] = true
	go func() { // the agent's exit does not wait for it, because a share may hang
		r := consumed.Report{Watch: futago.FileWatch{Facility: c.Node}, Verdict: &consumed.Verdict{Topic: t.Number}}
		if err := w.check(c); err != nil {
			r.Verdict.Refusal = err.Error()
			r.Verdict.Waits = awaitsWriter(err)
			r.Verdict.Away = fact.Is(fact.InError(err), workfact.FileAway)
		}
		_ = w.o.Managers.Send(w.ctx, consumed.ReportPath, r, &consumed.Holder{}) // the leader asks again
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.checking, t.Number)
	}()
	return true
}

// check inspects a file, and confirms with the leader that one has been replaced. The node may have
// been on another host meanwhile, and the files that arrived there are new only to this agent.
func (w *Watches) check(c consumed.Check) error {
	err := w.inspect(c)
	if err == nil || !fact.Is(fact.InError(err), workfact.FileReplaced) {
		return err
	}
	for _, x := range w.watchersOf(&c) {
		_ = x.commit(w.ctx, fileReport{}) // releases a record that another agent holds
	}
	return w.inspect(c)
}

func (w *Watches) inspect(c consumed.Check) error {
	path := bytetext.Decode(c.Path)
	directory := directoryOf(path)
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && c.Present:
		return w.whyAbsent(&c, directory)
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return workfact.FileUnreadable.Error(futago.CodeUnavailable, c.Work, fact.Of(err))
	}
	now := sighting{Stamp{info.Size(), info.ModTime().UnixNano()}, fileIdentity(path), directoryOf(path)}
	differs := !now.isOf(&c)
	expected := func(x *watcher) bool { return x.expectsAnother(&c, now) }
	switch {
	case differs && replaced(c.Identity, now.identity), slices.ContainsFunc(w.watchersOf(&c), expected):
		return workfact.FileReplaced.Error(futago.CodeConflict, c.Work)
	case differs && c.Unchanged:
		return workfact.FileChanged.Error(futago.CodeConflict, c.Work)
	case !slices.ContainsFunc(w.watchersOf(&c), (*watcher).firesOnChange) && hasWriter(path):
		return workfact.FileOpen.Error(futago.CodeUnavailable, c.Work)
	}
	return nil
}

// whyAbsent explains an empty path. As in a scan, a directory that has left has kept its files.
func (w *Watches) whyAbsent(c *consumed.Check, searched Directory) error {
	path := bytetext.Decode(c.Path)
	_, err := os.Stat(filepath.Dir(path))
	inPlace := err == nil && directoryOf(path) == searched
	unmounted := func(x *watcher) bool { return x.sawOnAnotherMount(c.Path, searched) }
	if !inPlace || slices.ContainsFunc(w.watchersOf(c), unmounted) {
		return workfact.FileAway.Error(futago.CodeUnavailable, c.Work)
	}
	return workfact.FileGone.Error(futago.CodeConflict, c.Work)
}

// sawOnAnotherMount reports whether a file was last seen on a file system that is no longer at its path.
func (x *watcher) sawOnAnotherMount(path string, now Directory) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	if _, known := x.state.Known[path]; known {
		return x.state.Directory.mounted(now)
	}
	_, left := x.state.Away[path]
	_, recorded := x.shared.files[path] // until a scan has seen it deleted
	return left && recorded
}

// firesOnChange reports whether the trigger has changed: true, whose files may always be open.
func (x *watcher) firesOnChange() bool {
	f, _ := x.watch()
	return f.Changed
}

// sighting is a file as it is now.
type sighting struct {
	Stamp
	identity  string
	directory Directory
}

// isOf reports whether the size and time are those of an arrival, which has whole seconds.
func (s Stamp) isOf(c *consumed.Check) bool {
	return strconv.FormatInt(s.Size, 10) == c.Size && time.Unix(0, s.ModTime).UTC().Format(time.RFC3339) == c.Changed
}

// watchersOf returns the watcher of an arrival's trigger. After a rename, it returns all that match its path.
func (w *Watches) watchersOf(c *consumed.Check) (list []*watcher) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, x := range w.all {
		f, active := x.watch()
		switch {
		case !active || f.Facility != c.Node || !glob.New(filepath.FromSlash(f.Path)).Matches(bytetext.Decode(c.Path)):
		case f.Trigger == c.Trigger:
			return []*watcher{x}
		default:
			list = append(list, x)
		}
	}
	return list
}

func (x *watcher) watch() (_ futago.FileWatch, active bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.state.Watch, x.looking != nil
}

// expectsAnother reports whether the watcher is going to report the file at a path as another arrival.
func (x *watcher) expectsAnother(c *consumed.Check, now sighting) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	s := &x.state
	upToDate := x.shared.held && !s.Inherits && s.Edit.Former == "" && s.Directory == now.directory
	if !upToDate {
		return false
	}
	stamp, known := s.Known[c.Path]
	isLater := func(f found) bool { return f.Path == c.Path && !f.stamp().isOf(c) }
	firesAgain := s.Watch.Changed && stamp != now.Stamp
	return !known || firesAgain || replaced(s.Identities[c.Path], now.identity) || slices.ContainsFunc(s.Found, isLater)
}
