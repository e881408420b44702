package jobalerts_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// fileNights is a site that loads files, and the test's own account of it. A file is known by its size.
type fileNights struct {
	*inbox
	unit, trigger string
	node          string // where the jobs run; the files are on n1
	names         int    // counts the renames
	alone         bool   // of the unit
	broken        bool   // the unit's command
	calm          bool   // no further job fails
	postFails     bool

	written map[string]time.Time // until when a writer has each name open

	arrivals []int
	workOf   map[int]string
	loads    map[int]int
	posts    map[int]int
	locked   map[int]bool // the preparation is in force
	// altered are the arrivals whose file has changed in place, and overtaken those whose file was replaced during their session.
	altered, overtaken map[int]bool
	inPlace            map[string]int // the arrival at each name
	// asIs is the work whose file the operator has vouched for, and undo that whose load is undone for the next retry.
	asIs map[string]bool
	undo string
	// told is all that the operator has read about giving work up.
	told string
}

const fileLimit = "limit: {sessions: 2, within: 12s}"

func (n *fileNights) definition() string {
	load := "load"
	if n.broken {
		load = "misspelt"
	}
	unit := fmt.Sprintf("{id: %s, alone: %t, jobs: [{id: lock%s, {id: load, when: {job: lock}, on: n1, run: {command: '%s {{trigger.path}} {{trigger.size}}'}}, "+
		"{id: post, when: {job: load}%[3]s, {id: unlock, undoes: lock, when: {job: load, ended: any}%[3]s]}", n.unit, n.alone, onN1, load)
	return strings.ReplaceAll(unit, "n1", n.node)
}

// runJobs plays the agent for all open sessions.
func (n *fileNights) runJobs() {
	for busy := true; busy; {
		busy = n.runOrdered()
	}
}

// runOrdered plays the runs that are ordered now, and reports whether there were any.
func (n *fileNights) runOrdered() (busy bool) {
	for _, h := range n.sessions(futago.SessionQuery{Open: true}) {
		for _, r := range sessionRuns(n.Sim, h.ID) {
			if r.State == futago.JobRunning && r.End == "" {
				n.runJob(&h, r)
				busy = true
			}
		}
	}
	return busy
}

func (n *fileNights) runJob(h *futago.SessionHead, r futago.SessionRun) {
	size, err := strconv.Atoi(h.Trigger.Values["size"])
	n.Must(err)
	n.workOf[size] = h.Work
	if n.check(r) != "" {
		return
	}
	result := futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunExited}
	run, err := n.Replica().Store.Run(n.Context(), r.Run)
	n.Must(err)
	fault := n.Rand.IntN(10)
	_, errFile := os.Stat(h.Trigger.Values["path"])
	firstTry := h.Trigger.Kind == "file" && strings.HasSuffix(run.Batch.Name, "~1")
	switch {
	case r.Job == "lock" || r.Job == "unlock":
		n.locked[size] = r.Job == "lock"
	case strings.HasPrefix(run.Batch.Order.Command, "misspelt"), n.postFails && r.Job == "post", !n.calm && fault < 2:
		result.ExitCode = 3
	case r.Job == "load" && errFile != nil && firstTry: // for all that Futago knows, lock has moved the file
		result.ExitCode = 2
	case r.Job == "load" && errFile != nil && n.asIs[h.Work]: // --as-is also runs without the file
		result.ExitCode = 2
	case r.Job == "post":
		n.posts[size]++
	case !n.calm && fault == 2: // the host fails before the load
		result.End = futago.RunIndeterminate
	default:
		n.load(h, size)
		if !n.calm && fault == 3 { // or after it
			result.End = futago.RunIndeterminate
		}
	}
	beginRun(n.Sim, r)
	n.Must(n.Propose(&command.EndRun{Result: result}))
}

// load reads the file at the session's path, which must be its own unless it has changed in place.
func (n *fileNights) load(h *futago.SessionHead, size int) {
	info, err := os.Stat(h.Trigger.Values["path"])
	n.Must(err)
	if !n.locked[size] {
		n.Fatalf("session %s loads without its preparation", h.ID)
	}
	if int(info.Size()) != size && !n.altered[size] {
		n.Fatalf("session %s of file %d loads file %d", h.ID, size, info.Size())
	}
	if time.Now().Before(n.written[info.Name()]) {
		n.Fatalf("session %s loads a file that is open for writing", h.ID)
	}
	n.loads[size]++
}

// arrive notes the file that has just taken a name.
func (n *fileNights) arrive(name string, open []futago.SessionHead) {
	for _, h := range open {
		size, _ := strconv.Atoi(h.Trigger.Values["size"])
		if h.Trigger.Values["file"] == name && size != n.size && string(h.Unit) == n.unit {
			n.overtaken[size] = true
		}
	}
	n.arrivals, n.inPlace[name] = append(n.arrivals, n.size), n.size
}

func (n *fileNights) step() {
	name := []string{"orders.csv", "orders.csv", fmt.Sprint(n.size, ".csv")}[n.Rand.IntN(3)]
	choice := n.Rand.IntN(29)
	n.Note("step %d with %s", choice, name)
	switch choice {
	case 0:
		finish := n.upload(name)
		time.Sleep(n.Within(3 * time.Second))
		finish()
		n.arrive(name, n.sessions(futago.SessionQuery{Open: true}))
	case 1:
		if n.inPlace["orders.csv"] != 0 {
			n.overwrite("orders.csv")
			n.altered[n.inPlace["orders.csv"]] = true
		}
	case 2:
		n.broken = true
		setUnit(n.Sim, n.definition())
	case 3:
		n.rename(n.unit)
	case 4:
		n.rename(fmt.Sprint("u", n.names))
	case 5:
		n.setTrigger(n.trigger, n.unit, "disabled: true")
		n.deliver(fmt.Sprint(n.size, ".csv"))
		n.arrive("", nil)
		n.setTrigger(n.trigger, n.unit, fileLimit)
	case 6:
		n.Disturb()
		time.Sleep(n.Within(2 * time.Second))
		n.Heal()
		n.poll()
	case 7:
		for _, a := range openAlerts(n.Sim, "job-failed") {
			n.told += waiveWorkOf(n.Sim, a)
		}
	case 8:
		n.obey()
	case 9: // a retry follows a replacement before the next poll
		n.put("orders.csv")
		n.arrive("orders.csv", nil)
		n.obey()
		time.Sleep(settling)
	case 10: // and so does the first start
		n.deliver("orders.csv")
		n.arrive("orders.csv", nil)
		n.put("orders.csv")
		n.arrive("orders.csv", nil)
		n.runJobs()
		time.Sleep(settling)
	case 11:
		n.takeAway("orders.csv")
	case 12:
		n.put(name)
		n.arrive(name, nil)
		time.Sleep(n.Within(settling))
		n.rename([]string{n.unit, fmt.Sprint("u", n.names)}[n.Rand.IntN(2)])
		time.Sleep(settling)
	case 13:
		n.renameWithGap(name)
	case 14: // a second trigger finds the file too
		twin := fmt.Sprint("twin", n.size)
		n.setTwin(twin, "unit: "+n.unit, "1s")
		n.deliver(name)
		n.arrive(name, n.sessions(futago.SessionQuery{Open: true}))
		n.removeTrigger(twin)
	case 15: // a replacement comes between two jobs
		n.deliver(name)
		n.arrive(name, nil)
		n.runOrdered()
		n.put(name)
		n.arrive(name, nil)
		n.runJobs()
		time.Sleep(settling)
	case 16:
		n.deliverOnClosedDay(name, "jobs:", "calendar: never, jobs:")
	case 19:
		n.deliverOnClosedDay(name, "id: load,", "id: load, calendar: never,")
	case 20:
		n.deliverToClosedNestedUnit()
	case 21: // a file is replaced after its load, while a later job is owed
		n.deliver(name)
		n.arrive(name, nil)
		n.postFails = true
		n.runJobs()
		n.postFails = false
		n.deliver(name)
		n.arrive(name, nil)
		n.runJobs()
		n.obey()
	case 22: // a file grows after its load, while a later job is owed
		n.deliver("orders.csv")
		n.arrive("orders.csv", nil)
		n.postFails = true
		n.runJobs()
		n.postFails = false
		n.overwrite("orders.csv")
		n.altered[n.inPlace["orders.csv"]] = true
		n.obey()
	case 23:
		n.waiveNestedUnit()
	case 17: // the writer returns
		n.deliver(name)
		n.arrive(name, nil)
		n.written[name] = n.reopen(name, 4*time.Second)
		n.obey()
		n.runJobs()
		time.Sleep(time.Until(n.written[name]))
	case 18:
		n.deliverTwice(name)
	default:
		n.deliver(name)
		n.arrive(name, n.sessions(futago.SessionQuery{Open: true}))
	}
	n.runJobs()
}

// deliverOnClosedDay delivers a file while the unit has an edit that names a closed calendar.
func (n *fileNights) deliverOnClosedDay(name, text, edited string) {
	n.Set(kinds.Calendars, closedCalendar)
	setUnit(n.Sim, strings.Replace(n.definition(), text, edited, 1))
	n.deliver(name)
	n.arrive(name, nil)
	n.runJobs()
	n.obey()
	setUnit(n.Sim, n.definition())
}

// deliverToClosedNestedUnit gives a file to a unit of its own, whose nested unit loads it under a closed calendar.
func (n *fileNights) deliverToClosedNestedUnit() {
	n.Set(kinds.Calendars, closedCalendar)
	setUnit(n.Sim, "{id: inner, calendar: never, variables: [{name: F, ask: file}], jobs: [{id: read, on: n1, run: {command: 'x {{F}}'}}]}")
	setUnit(n.Sim, "{id: outer, jobs: [{id: call, start: {unit: inner, variables: {F: '{{trigger.path}}'}}}]}")
	setTrigger(n.Sim, fmt.Sprintf("{name: nested, start: {unit: outer}, file: {on: n1, path: '%s/*.dat', settled: 1s}}", n.dir))
	n.poll()
	n.deliver(fmt.Sprint(n.size, ".dat"))
	wantRuns(n.Sim, mustPaste(n.Sim, "retry outer").Session, "read n1")
}

// waiveNestedUnit gives up a nested load. The job that needs it runs only if the operator accepts the load.
func (n *fileNights) waiveNestedUnit() {
	setUnit(n.Sim, "{id: part, jobs: [{id: read"+onN1+"]}")
	setUnit(n.Sim, "{id: whole, jobs: [{id: call, start: {unit: part}}, {id: post, when: {job: call}"+onN1+"]}")
	play(n.Sim, startSession(n.Sim, "whole"), "read n1")
	time.Sleep(n.Within(settling))
	n.told += mustPaste(n.Sim, "waive part").Work
	time.Sleep(n.Within(settling))
	wantRefusal(n.Sim, "retry whole", workfact.NeedsWaived)
	_, err := paste(n.Sim, "retry whole")
	choice := advised.FindAllStringSubmatch(err.Error(), -1)[n.Rand.IntN(2)]
	out := mustPaste(n.Sim, strings.TrimPrefix(choice[1], "job ")+" "+choice[2])
	if choice[1] == "job accept" {
		wantRuns(n.Sim, out.Session, "post n1")
	} else {
		n.told += out.Work
	}
	left := listed(n.Sim, "whole")
	if len(left) > 0 {
		n.Fatalf("%s leaves %+v", choice[0], left)
	}
}

// deliverTwice delivers a second file before the jobs of the first have run.
func (n *fileNights) deliverTwice(name string) {
	for range 2 {
		n.deliver(name)
		n.arrive(name, nil)
	}
	open := n.sessions(futago.SessionQuery{Unit: futago.JobID(n.unit), Open: true})
	open = slices.DeleteFunc(open, func(h futago.SessionHead) bool { return h.Trigger.Values["file"] != name })
	if len(open) > 1 {
		n.Fatalf("%d sessions are open for %s", len(open), name)
	}
}

// takeAway removes a file, and has the operator retry before or after the next poll.
func (n *fileNights) takeAway(name string) {
	if n.inPlace[name] == 0 {
		return
	}
	n.remove(name)
	delete(n.inPlace, name)
	time.Sleep(n.Within(time.Second))
	n.obey()
	time.Sleep(settling)
}

// renameWithGap removes the trigger just after a file has come, and then adds it under another name.
func (n *fileNights) renameWithGap(name string) {
	n.put(name)
	n.arrive(name, nil)
	time.Sleep(n.Within(settling))
	n.told += change(n.Sim, kinds.Triggers, resource.Change{Remove: n.trigger})
	n.poll()
	n.names++
	n.trigger = fmt.Sprint("in", n.names)
	n.setTrigger(n.trigger, n.unit, fileLimit)
	time.Sleep(settling)
}

// rename gives the trigger another name, and the unit this one, as apply --prune does.
func (n *fileNights) rename(unit string) {
	formerUnit, formerTrigger := n.unit, n.trigger
	n.names++
	n.unit, n.trigger = unit, fmt.Sprint("in", n.names)
	setUnit(n.Sim, n.definition())
	n.setTrigger(n.trigger, n.unit, fileLimit)
	n.told += change(n.Sim, kinds.Triggers, resource.Change{Remove: formerTrigger})
	n.poll()
	n.runJobs()
	if formerUnit != n.unit {
		n.told += forceUnits(n.Sim, resource.Change{Remove: formerUnit})
	}
}

var advised = regexp.MustCompile(`futago (job (?:retry|accept|waive|owed)|session stop) ([^;,)]*?)(?: afterwards|[;,)]|$)`)

// obey corrects the unit, and follows the advice of each alert. It reports whether there was any.
func (n *fileNights) obey() (advice bool) {
	if n.broken {
		n.broken = false
		setUnit(n.Sim, n.definition())
	}
	for _, a := range openAlerts(n.Sim, "job-*") {
		if a.Name != "job-file-changed" {
			advice = true
			n.follow(a.Message, 0)
		}
	}
	return advice
}

// follow pastes the command of a message, and then that of its refusal.
func (n *fileNights) follow(message string, depth int) {
	commands := advised.FindAllStringSubmatch(message, -1)
	if len(commands) == 0 || depth > 4 {
		return // the caller sees whether the alert stays
	}
	verb, words := commands[0][1], strings.Fields(commands[0][2])
	switch {
	case verb == "session stop":
		operate(n.Sim, words[0], "", futago.JobVerbStop)
	case verb == "job owed" || slices.Contains(words, "--all"):
		for _, w := range work.ToRetry(listed(n.Sim, futago.JobID(words[0]))) {
			n.pasteAll("retry "+w.ID, depth)
		}
	case len(commands) == 2 && strings.Contains(message, "--unknown"): // the operator checks what has run
		line := "retry " + words[0] + " --unknown"
		if n.hasLoaded(words[0]) {
			line = "accept " + words[0] + " load"
		}
		n.pasteAll(line, depth)
	default:
		n.pasteAll(strings.TrimPrefix(verb, "job ")+" "+strings.Join(words, " "), depth)
	}
}

func (n *fileNights) hasLoaded(name string) bool {
	for _, h := range n.sessions(futago.SessionQuery{}) {
		size, _ := strconv.Atoi(h.Trigger.Values["size"])
		if h.ID == name || h.Work == name {
			return n.loads[size] > 0
		}
	}
	return false
}

func (n *fileNights) pasteAll(line string, depth int) {
	line = strings.TrimSuffix(line, " --dry-run")
	out, err := paste(n.Sim, line)
	n.Note("%s: %s, %v", line, out.Note, err)
	refusal := fact.InError(err)
	n.noteOverrides(line, out.Work, err == nil)
	switch {
	case err == nil && strings.HasPrefix(line, "waive"):
		n.told += out.Work
	case err == nil:
		n.runJobs()
	case fact.Is(refusal, workfact.FileChanged) && n.isOwn(out.Work), fact.Is(refusal, workfact.ReplacedAfterUse):
		n.pasteAll(line+" --as-is", depth+1)
	case fact.Is(refusal, workfact.OlderFileRead):
		n.chooseRetry(out.Work, err.Error(), depth+1)
	case fact.Is(refusal, workfact.FileReplaced) && n.hasLoaded(out.Work) && !strings.Contains(line, "--unknown"):
		n.Fatalf("%s: its file is loaded, but the rest is refused: %v", line, err)
	case fact.Is(refusal, workfact.NothingLeft): // the alert was read before another command ended it
	default:
		n.follow(err.Error(), depth+1)
	}
}

// chooseRetry takes either command of a refusal. The operator undoes a load only if its clause says so.
func (n *fileNights) chooseRetry(id, refusal string, depth int) {
	clauses := slices.DeleteFunc(strings.Split(refusal, "; "), func(clause string) bool { return !advised.MatchString(clause) })
	clause := clauses[n.Rand.IntN(len(clauses))]
	line := "retry " + advised.FindStringSubmatch(clause)[2]
	_, err := paste(n.Sim, line+" --dry-run")
	if err == nil && strings.Contains(clause, "first undo what load did") {
		n.undo = id
	}
	n.pasteAll(line, depth)
}

// noteOverrides records what the operator has decided with a command. A load is undone only for a retry that starts.
func (n *fileNights) noteOverrides(line, id string, accepted bool) {
	for size, of := range n.workOf {
		if accepted && n.undo != "" && of == n.undo {
			n.loads[size], n.posts[size] = 0, 0
		}
	}
	n.undo = ""
	if accepted && strings.Contains(line, "--as-is") {
		n.asIs[id] = true
	}
}

// isOwn reports whether the last arrival at a path is that of some work.
func (n *fileNights) isOwn(id string) bool {
	n.noteWork()
	return n.workOf[n.inPlace["orders.csv"]] == id
}

// noteWork reads which work each arrival has become.
func (n *fileNights) noteWork() (waived []string) {
	for _, class := range []record.Class[work.Record]{work.Waiting, work.Missed, work.Active, work.Closed} {
		list, err := class.Scan(n.Context(), n.Records(), record.Range{})
		n.Must(err)
		for _, x := range list {
			size, _ := strconv.Atoi(x.Cause.Values["size"])
			n.workOf[size] = x.ID
			if x.Waiver != nil {
				waived = append(waived, x.ID)
			}
		}
	}
	return waived
}

var endOfLongList = regexp.MustCompile(`, and (\d+) more`)

// finish obeys until nothing is left, and judges each arrival.
func (n *fileNights) finish() {
	n.calm = true
	for round := 0; n.obey() || len(listed(n.Sim, ""))+len(n.sessions(futago.SessionQuery{Open: true})) > 0; round++ {
		if round == 40 {
			n.Fatalf("the advice leaves %+v and %+v", listed(n.Sim, ""), openAlerts(n.Sim, "job-*"))
		}
		n.runJobs()
	}
	waived := n.noteWork()
	unnamed, counted := slices.DeleteFunc(slices.Clone(waived), func(id string) bool { return strings.Contains(n.told, id) }), 0
	for _, end := range endOfLongList.FindAllStringSubmatch(n.told, -1) {
		more, _ := strconv.Atoi(end[1])
		counted += more
	}
	if len(unnamed) > counted {
		n.Errorf("%q were given up, but only this was said: %s", unnamed, n.told)
	}
	warned := slices.ContainsFunc(n.ops.Notices("job-file-changed"), func(a alert.Notice) bool { return a.Priority == alert.Warning })
	for _, size := range n.arrivals {
		once := n.loads[size] == 1 && n.posts[size] == 1
		repeated := n.loads[size] > 1 || n.posts[size] > 1
		if repeated || (!once && !slices.Contains(waived, n.workOf[size])) || ((n.altered[size] || n.overtaken[size]) && !warned) {
			n.Errorf("file %d of work %q has %d loads and %d posts; altered: %t, warned: %t", size, n.workOf[size], n.loads[size], n.posts[size], n.altered[size], warned)
		}
	}
}

// Files are replaced, grow and vanish, also between a poll and a start,
// units are edited, units and triggers are renamed, nested work is waived, and the operator
// obeys each piece of advice. Each arrival is loaded once or reported, a load has its preparation,
// and nothing is given up without being named.
func TestSimRandomNightsWithFiles(t *testing.T) {
	tasktest.SeedsWithFiles(t, 2, func(s *tasktest.Sim) {
		n := &fileNights{
			unit: "u", trigger: "in", alone: s.Rand.IntN(2) == 0, workOf: map[int]string{}, loads: map[int]int{}, posts: map[int]int{},
			locked: map[int]bool{}, altered: map[int]bool{}, overtaken: map[int]bool{}, inPlace: map[string]int{}, written: map[string]time.Time{},
			asIs: map[string]bool{},
		}
		n.node = []string{"n1", "n2"}[s.Rand.IntN(2)]
		n.inbox = newInbox(s, n.definition(), fileLimit)
		defer n.stop()
		for range 14 {
			n.step()
		}
		n.finish()
	})
}
