package hinemos

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
)

func deadlineXML(must string, operation int) string {
	return fmt.Sprintf(`%[1]s="true" %[1]sSession="true" %[1]sSessionValue="1" %[1]sOperation="true" %[1]sOperationType="%d" %[1]sOperationEndStatus="0" `, must+"Delay", operation)
}

func TestNothingPassesAStandIn(t *testing.T) {
	next := func(parent, id, settings, condition string) string {
		return jobXML(parent, id, commandXML+settings+`unmatchEndFlg="true" unmatchEndStatus="0">`+after(condition))
	}
	const other = ` status="4" type="5" crossSessionRange="60"`
	u := unitOf(jobXML("U", "N", `type="1">`), jobXML("N", "M", `type="1">`), jobXML("M", "X", `type="14">`),
		next("U", "A", deadlineXML("start", 4), `jobId="N"`), next("U", "B", deadlineXML("end", 10), `jobId="A" status="4"`), next("U", "C", "", `jobId="B" status="4"`),
		next("U", "D", "", `jobId="N" status="2"`), next("U", "E", "", `jobId="N"`+other),
		jobXML("U", "O", `type="1" `+deadlineXML("end", 10)+">"), next("O", "F", "", `jobId="X"`+other), next("U", "G", "", `jobId="O" status="4"`)).Units[0]
	for _, stopped := range []futago.JobID{"X", "M", "N", "U", "B"} {
		now, runner := time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC), engine.New(world{})
		runs := func(e engine.Effects, refused *futago.Error) bool {
			if refused != nil {
				t.Fatalf("%s: %v", stopped, refused)
			}
			return slices.ContainsFunc(e.Actions, func(a engine.Action) bool { return a.Order != nil })
		}
		for _, id := range []string{"s", "other"} {
			runs(runner.Start(now, must(engine.Prepare(futago.JobSession{ID: id, Unit: u, StartedAt: now, ClusterVersion: 3}, nil))))
		}
		do := func(verb futago.JobVerb, job futago.JobID) bool {
			return runs(runner.Operate(now, futago.JobOperation{Session: "s", Job: job, Verb: verb}))
		}
		now = now.Add(time.Hour)
		if runs(runner.Advance(now), nil) || do(futago.JobVerbStop, stopped) {
			t.Errorf("%s: a successor ran", stopped)
		}
		if stopped != "U" && (do(batch.Resume, "U") || !do(futago.JobVerbApprove, "X")) {
			t.Errorf("%s: successors must run at the approval", stopped)
		}
	}
}

func TestDeadlinesInTheReport(t *testing.T) {
	notes := fmt.Sprint(unitOf(jobXML("U", "X", `type="14" `+deadlineXML("end", 10)+">"), jobXML("U", "A", commandXML+deadlineXML("end", 10)+">"),
		jobXML("U", "R", `type="5" referJobId="X" `+deadlineXML("start", 4)+">")).Notes)
	for _, want := range []string{"its own start deadline", "when its deadline stops it"} {
		if strings.Count(notes, want) != 1 {
			t.Errorf("want %q once in %s", want, notes)
		}
	}
}
