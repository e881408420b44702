package jobalerts_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// nights is a site with a poll and a nightly unit, and the test's own account of it.
type nights struct {
	*tasktest.Sim
	ops  *tasktest.Receiver
	done map[string]bool // by "DAY JOB NODE"
	days []string        // that are complete
	// problems counts each distinct one for each business day.
	problems    map[string]bool
	pollOutages int
	last        string // the name of the night's last job
	overran     bool   // on an earlier night, which makes the forecast warn
}

// startDue starts a unit as a schedule does.
func startDue(s *tasktest.Sim, unit futago.JobID, due time.Time) string {
	l, cause := s.Leader(), futago.JobTrigger{Kind: "schedule", By: "t", Due: due, Values: map[string]string{"name": "t"}}
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: unit}, cause)
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{Session: js}))
	return js.ID
}

func runDue(s *tasktest.Sim, unit futago.JobID, failing ...string) string {
	return playSession(s, startDue(s, unit, time.Now()), failing...)
}

func today() string { return time.Now().UTC().Format(time.DateOnly) }

func skipDays(s *tasktest.Sim, days int) {
	time.Sleep(2 * time.Second)
	s.Outage(time.Duration(days) * 24 * time.Hour)
	s.Leader()
	time.Sleep(3 * time.Second)
}

func listed(s *tasktest.Sim, unit futago.JobID) []work.UnfinishedWork {
	list, err := s.Services().Jobs.UnfinishedWork(s.Context(), unit)
	s.Must(err)
	return list
}

func (n *nights) disturb() {
	if n.Rand.IntN(3) == 0 {
		n.Disturb()
		time.Sleep(n.Within(2 * time.Second))
		n.Heal()
	}
}

// advice waits for the night's one alert of a name, and returns the words of a command in it.
func (n *nights) advice(name string, p alert.Priority, verb string) (words []string) {
	n.Helper()
	n.problems[fmt.Sprint(today(), name, verb)] = true
	n.disturb()
	n.Await(name+" with "+verb, func() error {
		list := slices.DeleteFunc(openAlerts(n.Sim, name), func(a alert.Alert) bool { return a.Unit == "poll" })
		if len(list) != 1 || list[0].Priority != p || !strings.Contains(list[0].Message, "futago "+verb) {
			return fmt.Errorf("the alerts are %+v", list)
		}
		words = strings.Fields(regexp.MustCompile("futago " + verb + "([^;,]*)").FindStringSubmatch(list[0].Message)[1])
		return nil
	})
	if p == alert.Critical && len(listed(n.Sim, "night")) == 0 {
		n.Fatalf("%s is critical, and no work is listed", name)
	}
	return words
}

func (n *nights) did(run string) {
	if n.done[today()+" "+run] {
		n.Fatalf("%s has run again", run)
	}
	n.done[today()+" "+run] = true
}

func (n *nights) play(id string, failing ...string) {
	for _, run := range play(n.Sim, id, failing...) {
		if !slices.Contains(failing, run) {
			n.did(run)
		}
	}
}

func (n *nights) end(r futago.SessionRun, how futago.RunEnd) {
	n.Must(n.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: how}}))
	if how == futago.RunExited {
		n.did(fmt.Sprint(r.Job, " ", r.Node))
	}
}

func (n *nights) poll() {
	for range 1 + n.Rand.IntN(4) {
		runDue(n.Sim, "poll", "a n1")
	}
	n.problems[fmt.Sprint(today(), "poll", n.pollOutages)] = true
	n.disturb()
	if n.Rand.IntN(2) == 0 {
		runDue(n.Sim, "poll")
		n.pollOutages++
	}
}

// firstJob lets job a succeed on n1, and brings one fault on n2.
func (n *nights) firstJob(id string) {
	runs := sessionRuns(n.Sim, id)
	beginRun(n.Sim, runs[0])
	n.end(runs[0], futago.RunExited)
	fault := []string{"hang", "lost", "reboot", "off", "none", "none"}[n.Rand.IntN(6)]
	if fault == "off" {
		n.Outage(12 * time.Minute)
		n.advice("job-waiting", alert.Critical, "session stop")
	}
	beginRun(n.Sim, runs[1])
	n.Note("job a has the fault %s", fault)
	n.problems[fmt.Sprint(today(), "job-late", "session show")] = fault != "none" // each takes time
	n.problems[today()+"job-delayed"] = n.overran
	n.overran = n.overran || fault != "none"
	switch fault {
	case "hang":
		n.advice("job-late", alert.Critical, "session show")
		n.Outage(time.Hour)
		time.Sleep(5 * time.Second)
		n.advice("job-late", alert.Critical, "session show")
	case "lost":
		if n.advice("job-waiting", alert.Critical, "runs stop --force")[0] != runs[1].Run {
			n.Fatal("the advice names another run")
		}
	}
	if fault != "lost" && fault != "reboot" {
		n.end(runs[1], futago.RunExited)
		return
	}
	n.end(runs[1], futago.RunIndeterminate)
	_, err := paste(n.Sim, "retry "+strings.Join(n.advice("job-waiting", alert.Critical, "job retry"), " "))
	n.Must(err)
}

// nestedFailure fails the nested unit, and pastes the advice: once, and again when all is done.
func (n *nights) nestedFailure(id string) {
	n.play(id, "y n2")
	piece := n.advice("job-failed", alert.Critical, "job retry")[0]
	var backup []byte
	if n.Rand.IntN(2) == 0 {
		time.Sleep(2 * time.Second)
		backup = n.Backup()
	}
	out, err := paste(n.Sim, "retry "+piece)
	n.Must(err)
	n.play(out.Session)
	if backup != nil {
		n.Restore(backup, time.Minute)
	}
	if _, err := paste(n.Sim, "retry "+piece); err == nil {
		n.Fatal("the advice continues work that is done")
	}
	if backup != nil {
		waive(n.Sim, id)
	}
}

func (n *nights) night() {
	id := startDue(n.Sim, "night", time.Now().Truncate(24*time.Hour))
	words := n.advice("job-waiting", alert.Warning, "session approve")
	operate(n.Sim, words[0], futago.JobID(words[1]), futago.JobVerbApprove)
	n.firstJob(id)
	if n.Rand.IntN(2) == 0 {
		n.nestedFailure(id)
	} else {
		n.play(id)
	}
	if !n.done[today()+" "+n.last+" n1"] {
		n.Fatalf("only %v are done", n.done)
	}
	n.days = append(n.days, today())
	n.Await("the end of the night's alerts", func() error {
		list := slices.DeleteFunc(openAlerts(n.Sim, "job-*"), func(a alert.Alert) bool { return a.Unit == "poll" })
		if len(list)+len(listed(n.Sim, "night")) > 0 {
			return fmt.Errorf("%+v are open, and %+v listed", list, listed(n.Sim, "night"))
		}
		return nil
	})
}

func (n *nights) checkMessages() {
	pages := map[string]string{}
	for _, m := range n.ops.Accepted() {
		first := m.Alerts[0]
		if strings.HasPrefix(first.Name, "job-") && !first.Priority.Closes() {
			pages[m.ID] = first.Message // a failover may repeat a message
		}
	}
	maps.DeleteFunc(n.problems, func(_ string, occurred bool) bool { return !occurred })
	if len(pages) > len(n.problems) {
		n.Fatalf("got the messages %q for the problems %v", pages, n.problems)
	}
}

// edit sets the nightly unit, whose last job may get another name.
func (n *nights) edit() {
	n.last = fmt.Sprint("z", n.Rand.IntN(2))
	setUnit(n.Sim, "{id: night, jobs: [{id: ask, approval: {question: Go}}, "+
		"{id: a, when: {job: ask}, on: linux, start_within: 8h, run: {command: 'x {{session.day}}'}, deadlines: [{must: end, running: 15s}]}, "+
		"{id: s, when: {job: a}, start: {unit: k}}, {id: "+n.last+", when: {job: s}"+onN1+"]}")
}

// billByHand gives the unit bill a past date as a variable, and returns that date.
func (n *nights) billByHand() string {
	date := time.Now().UTC().AddDate(0, 0, -2).Format(time.DateOnly)
	id, err := byHand(n.Sim, batch.BusinessDays{Unit: "bill", Variables: map[string]string{"date": date}})
	n.Must(err)
	play(n.Sim, id)
	return date
}

func (n *nights) wantNoneMissing(unit futago.JobID, days ...string) {
	for _, day := range days {
		id, err := byHand(n.Sim, batch.BusinessDays{Unit: unit, Day: day, Missing: true})
		if id != "" || err != nil {
			n.Fatalf("--missing of %s for %s: got session %q and %v, want neither", unit, day, id, err)
		}
	}
}

// Stuck work has a critical alert and is listed, each problem causes at most one message a business
// day, and neither an advised command nor --missing repeats what is done.
func TestSimRandomNights(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		n := &nights{Sim: s, ops: s.RouteAll(), done: map[string]bool{}, problems: map[string]bool{}}
		s.AddNodes("n1", "n2")
		setUnit(s, "{id: poll, jobs: [{id: a"+onN1+"]}")
		setUnit(s, "{id: k, jobs: [{id: x"+onN1+", {id: y, when: {job: x}, on: linux, run: {command: x}}]}")
		n.edit()
		setTrigger(s, "{name: t, disabled: true, start: {unit: night}, schedule: {cron: '0 0 * * *', time_zone: UTC}}")
		setUnit(s, billUnit)
		setTrigger(s, billTrigger)
		time.Sleep(time.Second)
		billed := n.billByHand()
		for range 3 {
			n.poll()
			n.night()
			n.checkMessages()
			skipDays(s, []int{1, 1, 35}[s.Rand.IntN(3)])
			n.edit()
			n.wantNoneMissing("night", n.days...)
			n.wantNoneMissing("bill", billed)
		}
	})
}
