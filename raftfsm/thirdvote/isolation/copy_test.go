package isolation

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

func TestOpenCell_Damaged(t *testing.T) {
	path := filepath.Join(t.TempDir(), FileName)
	c, err := OpenCopy(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Create(t.Context(), registertest.First()); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	newer := atomicfile.Summed([]byte(`{"format":2}`))
	for name, c := range map[string]struct {
		content []byte
		code    futago.Code
	}{
		"half": {whole[:len(whole)/2], futago.CodeCorrupt}, "empty": {nil, futago.CodeCorrupt},
		"nonsense": {atomicfile.Summed([]byte("{")), futago.CodeCorrupt}, "newer": {newer, futago.CodeIncompatible},
	} {
		if err := os.WriteFile(path, c.content, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := openCell(path, atomicfile.OS(), time.Now); futago.CodeOf(err) != c.code {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// After a write that failed nobody knows what is on the disk, so nobody is told before
// the copy is written again.
func TestCell_FailedWrite(t *testing.T) {
	disk := atomicfile.OS()
	c, err := openCell(filepath.Join(t.TempDir(), FileName), disk, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	one := rules.Copy{Record: registertest.First()}
	two := rules.Copy{Record: registertest.After(one.Record), Standing: rules.Alone}
	if _, err := c.swap(t.Context(), rules.Copy{}, one, nil); err != nil {
		t.Fatal(err)
	}
	sick := errors.New("sick")
	disk.SyncDir = func(string) error { return sick } // the new content is in place
	if _, err := c.swap(t.Context(), one, two, nil); !errors.Is(err, sick) {
		t.Error(err)
	}
	if c.together() {
		t.Error("it may be alone on the disk")
	}
	if got, err := c.get(t.Context()); !errors.Is(err, sick) {
		t.Errorf("%v, %v", got, err)
	}
	disk.SyncDir = atomicfile.SyncDir
	if got, err := c.get(t.Context()); err != nil || got != one || !c.together() {
		t.Errorf("%v, %v", got, err)
	}
	again, err := openCell(c.path, disk, time.Now)
	if err != nil || again.peek() != one {
		t.Errorf("%v, %v", again.peek(), err)
	}
}

// A standby whose disk hangs does not stop the service: it says that it will not go on
// alone, and keeps its word.
func TestRegister_SickDisk(t *testing.T) {
	for name, sick := range map[string]func(release <-chan struct{}) error{
		"hangs": func(release <-chan struct{}) error { <-release; return nil },
		"fails": func(<-chan struct{}) error { return errors.New("sick") },
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				_, a, b, rec := found(t, rules.Switches{})
				release := make(chan struct{})
				sync := func(*os.File) error { return sick(release) }
				b.sync.Store(&sync)
				next, took := a.writes(rec)
				if took > 2*heartbeat {
					t.Errorf("it took %s", took)
				}
				a.stop()
				b.refuses(rec, "")
				close(release)
				b.sync.Store(nil)
				b.refuses(rec, rules.ReasonNotMet)
				a.start()
				b.reads(next)
			})
		})
	}
}

// What an operator writes on a stopped manager counts when the managers meet.
func TestCopy_Seized(t *testing.T) {
	bubble(t, func(t *testing.T) {
		_, a, b, rec := found(t, rules.Switches{})
		a.stop()
		rec, _ = b.writes(rec)
		b.stop()
		a.start()
		a.refuses(rec, rules.ReasonNotMet)
		a.stop()
		c, err := OpenCopy(a.path)
		if err != nil || c.Alone() {
			t.Fatal(err, "may continue alone")
		}
		old, err := c.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.CompareAndSet(t.Context(), rec, registertest.After(rec))
		registertest.WantKind(t, "write on another record", err, register.ErrConflict)
		next := registertest.After(old)
		next.Term += 10
		seized, err := c.CompareAndSet(t.Context(), old, next)
		if err != nil {
			t.Fatal(err)
		}
		a.start()
		a.reads(seized)
		// The other one must follow, or it has a history of its own.
		if err := Forget(b.path); err != nil {
			t.Fatal(err)
		}
		b.start()
		b.reads(seized)
		if a.reg.Apart() != nil || b.reg.Apart() != nil {
			t.Error("still apart")
		}
	})
}

func TestServe_Strangers(t *testing.T) {
	s := newSlowSite(t, rules.Switches{}, 10*time.Second)
	if _, err := s.hosts[futago.MemberA].reg.Serve(context.Background(), Request{From: futago.MemberA}); futago.CodeOf(err) != futago.CodeInvalid ||
		!strings.Contains(err.Error(), `question from "a"`) {
		t.Error(err)
	}
}
