package logtail

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// mover reads one path, under which the disk of the node's current host appears.
type mover struct {
	t     *testing.T
	dir   string
	name  string
	state State
	parts Parts
	now   time.Time
}

func (m *mover) shell(script string) {
	m.t.Helper()
	cmd := exec.CommandContext(m.t.Context(), "sh", "-ec", script)
	cmd.Dir = m.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		m.t.Fatalf("%s: %v: %s", script, err, out)
	}
}

func (m *mover) move() { m.state, _ = m.parts.Inherit() }

func (m *mover) reads(want string, skipped int64) (replicated int) {
	m.t.Helper()
	b, err := New(&monitoring.Log{Path: m.dir + "/srv/" + m.name, Ignore: "noise"}).Read(m.t.Context(), m.state, m.now)
	var texts []string
	for _, l := range b.Lines {
		texts = append(texts, l.Text)
	}
	if err != nil || strings.Join(texts, " ") != want || b.Skipped != skipped {
		m.t.Fatalf("read %q and skipped %d (%v), want %q and %d", texts, b.Skipped, err, want, skipped)
	}
	m.state = b.State
	changes, urgent := m.parts.Changes(&b)
	if !urgent {
		return 0
	}
	m.parts.Apply(changes)
	return len(changes)
}

func TestMoves(t *testing.T) {
	m := &mover{t: t, dir: t.TempDir(), name: "app.log", parts: Parts{}, now: time.Now().UTC()}
	m.shell("mkdir disk bare other; seq 200 >disk/app.log; echo foreign >other/app.log; ln -s disk srv")
	m.reads("", 0)
	m.shell("echo noise >>srv/app.log")
	if m.reads("", 0)+m.reads("", 0) > 0 {
		t.Error("want nothing replicated while no record matches")
	}

	// The log rotates during the move, and its disk is mounted late.
	m.shell("echo a >>srv/app.log; mv srv/app.log srv/app.log.1; echo b >srv/app.log; ln -sfn bare srv")
	m.move()
	m.reads("", 0)
	m.now = m.now.Add(time.Hour)
	m.reads("", 0)
	m.shell("ln -sfn disk srv")
	m.reads("a b", 0)

	// The next host has its own log, and the one after it a copy of the first.
	m.shell("echo c >>srv/app.log; ln -sfn other srv")
	m.move()
	m.reads("", 8)
	m.now = m.now.Add(time.Hour)
	m.shell("echo d >>srv/app.log")
	m.reads("d", 0)
	m.shell("cp -a disk copy; ln -sfn copy srv")
	m.move()
	m.reads("c", 0)
	m.move()
	m.reads("", 0)
}

func TestEditedPattern(t *testing.T) {
	m := &mover{t: t, dir: t.TempDir(), name: "app.log", parts: Parts{}, now: time.Now().UTC()}
	m.shell("mkdir srv; echo first >srv/app.log; echo second >srv/db.log")
	m.reads("", 0)
	for _, edit := range []struct{ name, want string }{{"*.log", "app"}, {"db.log", "db"}, {"new.log", ""}} {
		m.shell("echo app >>srv/app.log; echo db >>srv/db.log")
		m.name = edit.name
		m.move()
		m.reads(edit.want, 0)
	}
	m.shell("echo new >srv/new.log")
	m.reads("new", 0)
}
