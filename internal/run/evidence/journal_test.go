package evidence

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

var silent = slog.New(slog.DiscardHandler)

func record(j *Journal, name string, result futago.RunResult, stopped bool) {
	result.Request = "request of " + name
	j.Granted("n1", futago.RunReceipt{Run: name, Request: result.Request, Work: "w", At: time.Now().UTC()})
	j.Ended(&result, stopped)
}

func TestJournal_RemembersOnlyCertainResults(t *testing.T) {
	dir := t.TempDir()
	j := Open(dir, silent)
	record(j, "failed", futago.RunResult{End: futago.RunExited, ExitCode: 3}, false)
	record(j, "stopped", futago.RunResult{End: futago.RunExited}, true)
	torn, err := os.OpenFile(filepath.Join(dir, currentFile), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, _ = torn.WriteString("\n{\"start\":{\"run\":\"to")
	_ = torn.Close()
	record(j, "incomplete", futago.RunResult{End: futago.RunExited, OutputIncomplete: true}, false)

	j = Open(dir, silent)
	if got := j.Newest().Run; got != "incomplete" {
		t.Errorf("the newest start is %q", got)
	}
	if run, found := j.Result("failed"); !found || run.ExitCode != 3 {
		t.Errorf("got %+v, want exit code 3", run)
	}
	for _, name := range []string{"stopped", "incomplete", "other"} {
		if run, found := j.Result(name); found {
			t.Errorf("%s has the result %+v", name, run)
		}
	}
}

func TestJournal_IsBounded(t *testing.T) {
	dir := t.TempDir()
	j := Open(dir, silent)
	began := time.Now()
	ask := func() (runs int, complete bool) {
		j.Take(&futago.AgentOrders{Now: time.Now(), Lost: futago.Period{From: began.Add(time.Millisecond), Until: time.Now()}})
		for _, part := range j.accounts() {
			runs, complete = runs+len(part.Runs), part.Complete
		}
		return runs, complete
	}
	time.Sleep(2 * time.Millisecond)
	record(j, "first", futago.RunResult{End: futago.RunExited}, false)
	if runs, complete := ask(); runs != 1 || !complete {
		t.Errorf("%d runs, complete %t", runs, complete)
	}
	const count = 100
	for i := range count {
		record(j, fmt.Sprint(i, strings.Repeat("x", fileLimit/count)), futago.RunResult{End: futago.RunExited}, false)
	}
	if runs, complete := ask(); runs == 0 || runs >= count || complete {
		t.Errorf("%d runs, complete %t; want only the latest, and no claim to be complete", runs, complete)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("\n{\"start\":{\"run\":\"a\",\"request\":\"r\"}}\n{\"end\":{\"request\":\"r\",\"end\":\"exited\"}}\n{\"file\":{}}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		all := parse(text)
		if lines := strings.Count(string(text), "\n") + 1; len(all.runs)+len(all.files) > lines {
			t.Errorf("%d lines gave %+v", lines, all)
		}
	})
}

func TestJournal_RemembersAGapAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		path := filepath.Join(dir, currentFile)
		isComplete := func(from time.Time) bool {
			j := Open(dir, silent)
			j.Take(&futago.AgentOrders{Now: time.Now(), Lost: futago.Period{From: from, Until: time.Now()}})
			return slices.ContainsFunc(j.accounts(), func(part Account) bool { return part.Complete })
		}
		j := Open(dir, silent)
		time.Sleep(time.Hour)
		beforeGap := time.Now()
		if !isComplete(beforeGap) {
			t.Error("a journal without a gap is incomplete")
		}
		if err := errors.Join(os.Rename(path, path+".away"), os.Mkdir(path, 0o700)); err != nil {
			t.Fatal(err)
		}
		j.Reported(futago.FileFound{Path: "/in/one.dat"})
		if err := errors.Join(os.Remove(path), os.Rename(path+".away", path)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		if isComplete(beforeGap) {
			t.Error("the account of a period with a lost line is complete")
		}
		if !isComplete(time.Now()) {
			t.Error("the account of a later period is incomplete")
		}
	})
}
