package main

import (
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/test/tier"
)

const (
	scriptHeartbeat = 200 * time.Millisecond
	// electionLimit is how long a failed script waits for the record of an election in progress.
	electionLimit = 10 * time.Second
)

// killsProcess matches a script that continues after it has ended a process.
var killsProcess = regexp.MustCompile(`(?ms)^kill9? .*^(exec|until|status|rc) `)

// scriptTest is the test of a script. A stall of the machine can cause an election, whose alert,
// events and outage no script expects. A failure after that is a missed deadline.
type scriptTest struct {
	*testing.T
	dir    string
	stalls *tier.Stalls
	// kills says that the script silences a process on purpose.
	kills bool
}

func (s *scriptTest) Run(name string, f func(testscript.T)) {
	s.T.Run(name, func(t *testing.T) { f(&scriptTest{T: t}) })
}

func (*scriptTest) Verbose() bool { return testing.Verbose() }

// Fail is how a strict wait fails.
func (s *scriptTest) Fail() {
	s.blameStall()
	s.T.Fail()
}

// FailNow is how a line of the script fails. Its managers are still running.
func (s *scriptTest) FailNow() {
	s.blameStall()
	s.T.FailNow()
}

// watch measures stalls while the script runs in dir.
func (s *scriptTest) watch(dir string) error {
	text, err := os.ReadFile(filepath.Join("testdata", path.Base(s.Name())+".txtar"))
	s.dir, s.stalls, s.kills = dir, tier.WatchStalls(s.T), killsProcess.Match(text)
	return err
}

// blameStall ends the test if a timeout has caused an election.
func (s *scriptTest) blameStall() {
	if s.stalls == nil || s.Failed() {
		return
	}
	failed, managers := time.Now(), s.managers()
	ctx, cancel := context.WithTimeout(s.Context(), electionLimit)
	defer cancel()
	for ; len(managers) > 0 && ctx.Err() == nil; time.Sleep(scriptHeartbeat) {
		for _, dir := range managers {
			for _, change := range switchesOf(ctx, dir) {
				if s.timedOut(change) && tier.Silence(change, scriptHeartbeat).From.Before(failed) {
					s.stalls.BlameElection(s.T, change, scriptHeartbeat)
				}
			}
		}
	}
}

// timedOut reports whether a change of leader came from a timeout that the script did not provoke.
func (s *scriptTest) timedOut(change futago.Switch) bool {
	lostContact := change.Cause == futago.CauseSilent || change.Cause == futago.CauseStepped
	return !change.Drill && (change.Cause == futago.CauseHung || lostContact && !s.kills)
}

// managers returns the data directories in which a manager has been started.
func (s *scriptTest) managers() (dirs []string) {
	_ = filepath.WalkDir(s.dir, func(file string, _ fs.DirEntry, _ error) error { // a directory may vanish meanwhile
		if filepath.Base(file) == manager.SocketName {
			dirs = append(dirs, filepath.Dir(file))
		}
		return nil
	})
	return dirs
}

// switchesOf returns the changes of leader that a manager knows, or none if it does not answer.
func switchesOf(ctx context.Context, dir string) (list []futago.Switch) {
	out, err := exec.CommandContext(ctx, "futago", "why", "-n", "100", "-o", "json", "--dir", dir).Output()
	if err != nil || json.Unmarshal(out, &list) != nil {
		return nil
	}
	return list
}
