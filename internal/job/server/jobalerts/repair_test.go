package jobalerts_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

// paste runs the words that follow "futago job".
func paste(s *tasktest.Sim, line string) (work.WorkOutcome, error) {
	words := strings.Fields(line)
	op := work.WorkOperation{Verb: words[0], Comment: "pasted"}
	for i := 2; i < len(words); i++ {
		switch words[i] {
		case "--unknown":
			op.Unknown = true
		case "--again":
			op.Again = true
		case "--as-is":
			op.AsIs = true
		case "--dry-run":
			op.DryRun = true
		case "--set":
			i++
			name, value, _ := strings.Cut(words[i], "=")
			op.Variables = map[string]string{name: value}
		case "--from":
			i++
			op.From = futago.JobID(words[i])
		default:
			op.Jobs = append(op.Jobs, futago.JobID(words[i]))
		}
	}
	return s.Services().Jobs.OperateWork(s.Context(), tasktest.Actor(), words[1], op)
}

func mustPaste(s *tasktest.Sim, line string) work.WorkOutcome {
	s.Helper()
	out, err := paste(s, line)
	s.Must(err)
	return out
}

func wantRefusal(s *tasktest.Sim, line string, kind *fact.Kind) {
	s.Helper()
	_, err := paste(s, line)
	if !fact.Is(fact.InError(err), kind) {
		s.Fatalf("%s: got %v, want %s", line, err, kind.Code)
	}
}

// endRun ends the one run of a session that is in progress.
func endRun(s *tasktest.Sim, id string, how futago.RunEnd, between ...func()) {
	runs := sessionRuns(s, id)
	r := runs[slices.IndexFunc(runs, func(r futago.SessionRun) bool { return r.State == futago.JobRunning })]
	beginRun(s, r)
	for _, f := range between {
		f()
	}
	s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: how}}))
}

// warningsOf returns what a change warns of.
func warningsOf(s *tasktest.Sim, k resource.Kind, c resource.Change, force bool) string {
	s.Helper()
	editor := s.Editor()
	editor.Request.Force = force
	_, err := editor.Change(s.Context(), k, func(context.Context) (resource.Change, error) { return c, nil })
	s.Must(err)
	return strings.Join(editor.Request.Notes, "\n")
}

func change(s *tasktest.Sim, k resource.Kind, c resource.Change) (warnings string) {
	s.Helper()
	return warningsOf(s, k, c, false)
}

// giveUp is change for one that loses owed work, and is therefore refused unless it is forced.
func giveUp(s *tasktest.Sim, c resource.Change) (warnings string) {
	s.Helper()
	build := func(context.Context) (resource.Change, error) { return c, nil }
	_, err := s.Editor().Change(s.Context(), kinds.JobUnits, build)
	if futago.CodeOf(err) != futago.CodeInvalid {
		s.Fatalf("without force: %v", err)
	}
	wantText(s, err.Error(), "job retry", "job waive", "--force")
	return forceUnits(s, c)
}

func forceUnits(s *tasktest.Sim, c resource.Change) (warnings string) {
	s.Helper()
	return warningsOf(s, kinds.JobUnits, c, true)
}

func wantText(s *tasktest.Sim, got string, parts ...string) {
	s.Helper()
	if slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(got, part) }) {
		s.Fatalf("got %q, want %q in it", got, parts)
	}
}

// The steps are those of TestSimAttemptsAtWork, with "edit UNIT" and the commands retry and accept.
// Each script runs once as it is, and once with an edit before each repair, which needs a new session.
func TestSimRetryAndAccept(t *testing.T) {
	units := map[string]string{
		"u":   "jobs: [{id: a, ends: {normal: '0', warning: '4'}" + onN1 + ", {id: b, when: {job: a}" + onN1 + ", {id: c, when: {job: b}" + onN1 + "]}",
		"two": "jobs: [{id: a" + onN1 + ", {id: b" + onN1 + ", {id: x, when: {job: a}" + onN1 + ", {id: y, when: {job: b}" + onN1 + "]}",
		"odd": "jobs: [{id: a, ends: {normal: '7'}" + onN1 + ", {id: b, when: {job: a, values: '7'}" + onN1 + "]}",
		"m":   "jobs: [{id: bill" + onN1 + ", {id: load, when: {job: bill}" + onN1 + ", {id: mail, when: {job: load, ended: any}" + onN1 + "]}",
		"shop": "jobs: [{id: stop" + onN1 + ", {id: dump, when: {job: stop}" + onN1 + ", {id: check, when: {job: dump}" + onN1 +
			", {id: start, undoes: stop, when: {job: check, ended: any}" + onN1 + ", {id: copy, when: {all: [{job: check}, {job: start}]}" + onN1 + "]}",
		"pp":   "jobs: [{id: t, start: {unit: p}}, {id: w, when: {job: t}" + onN1 + "]}",
		"px":   "jobs: [{id: s, start: {unit: u}}, {id: x" + onN1 + ", {id: z, when: {all: [{job: x}, {job: s}]}" + onN1 + "]}",
		"pt":   "jobs: [{id: t, start: {unit: only}}, {id: w, when: {job: t}" + onN1 + "]}",
		"only": "jobs: [{id: s, start: {unit: u}}]}",
		"p":    "jobs: [{id: s, start: {unit: u}}, {id: z, when: {job: s}" + onN1 + "]}",
		"ps":   "jobs: [{id: s, start: {unit: shop}}]}",
	}
	for name, script := range map[string]string{
		"retry":                   "run u ! b; retry u ! b > b; retry u > b c; open 0; retry u > ERROR no unfinished work",
		"twice":                   "S=run u ! b; retry $S > b c; retry $S > ERROR nothing left",
		"from":                    "run u ! c; retry u --from b > b c; open 0",
		"again":                   "run u ! c; retry u --again > a b c; open 0",
		"a warning":               "run u ! a-warns; retry u > ERROR futago job accept; accept u > b c; open 0",
		"a repeated warning":      "run u ! a-warns; retry u --from a > a b c; open 0",
		"accept":                  "run u ! b; accept u b > c; open 0",
		"accept the last":         "run u ! c; accept u >; open 0",
		"accept and fail":         "run u ! a; accept u ! c > b c; retry u > c; open 0",
		"accept what is done":     "run u ! b; accept u a > ERROR not owed; accept u q > ERROR has no job",
		"accept before a turn":    "run u ! a; accept u b >; open 1 still owed: a; retry u > a c; open 0",
		"accept two":              "run u ! a; accept u a b > c; open 0",
		"accept one of two":       "run two ! a b; accept two > ERROR a, b; accept two a > x; open 1 still owed: b; retry two > b y; open 0",
		"accept with its value":   "run odd; accept odd > b; open 0",
		"several pieces":          "A=run u day ! b; run u ! c; retry u > ERROR 2 unfinished pieces; retry $A > b c; retry u > c; open 0",
		"a later job":             "run m ! load; open 1 ran after the failure: mail; retry m > ERROR --from bill; retry m --from load > load mail; open 0",
		"a clean-up":              "run shop ! check; retry shop ! check > stop check start; retry shop > stop check start copy; open 0",
		"its preparation":         "run shop ! stop; retry shop > stop dump check start copy; open 0",
		"after a clean-up":        "run shop ! copy; retry shop > copy; open 0",
		"a failed clean-up":       "run shop ! start; retry shop > start copy; open 0",
		"accept and clean up":     "run shop ! dump; accept shop > stop check start copy; open 0",
		"accept before it":        "run shop ! check; accept shop > copy; open 0",
		"resume and clean up":     "S=run shop ! check; resume S > stop check start copy; open 0",
		"a day and a clean-up":    "run shop day ! check; run shop day > stop check start copy; open 0",
		"waived, then accepted":   "P=run p ! b; waive P/; open 1 was waived: s; retry p > ERROR s was waived; resume P > ERROR s was waived; accept p > z; open 0",
		"waived, then the rest":   "P=run p ! b; waive P/; open 1 futago job accept; waive P; open 0; retry $P > ERROR s was waived",
		"waived, for its day":     "P=run p day ! b; waive P/; open 1; run p day > ERROR s was waived; retry p --from z > ERROR s was waived",
		"waived, then retried":    "P=run p ! b; waive P/; open 1; resume P/ > b c; play P > z; open 0",
		"waived beside a failure": "P=run px ! b x; waive P/; open 1; retry px > x; open 1 was waived: s; retry px > ERROR s was waived; accept px s > z; open 0",
		"waived two deep":         "run pp ! b; waive u; open 1; retry pp > ERROR s was waived; waive pp; open 0",
		"waived as the last job":  "run pt ! b; waive u; open 1 was waived: t; retry pt > ERROR t was waived; accept pt > w; open 0",
		"nested":                  "run p ! b; retry p > b c z; open 0",
		"from before a clean-up":  "run shop ! copy; retry shop --from check > stop check start copy; open 0",
		"a nested clean-up":       "run ps ! check; retry ps > stop check start copy; open 0",
	} {
		for _, edits := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", edits), func(t *testing.T) {
				tasktest.Run(t, func(s *tasktest.Sim) {
					s.AddNodes("n1")
					set := func() {
						for _, id := range slices.Sorted(maps.Keys(units)) {
							jobs := units[id]
							nested := slices.Contains([]string{"u", "shop", "p", "only"}, id)
							if nested || slices.Contains(strings.Fields(strings.ReplaceAll(script, ";", " ")), id) {
								setUnit(s, "{id: "+id+", "+jobs)
							}
						}
					}
					set()
					ids := map[string]string{}
					for step := range strings.SplitSeq(script, "; ") {
						if edits && (strings.HasPrefix(step, "retry") || strings.HasPrefix(step, "accept")) {
							set()
						}
						playStep(s, ids, os.Expand(step, func(name string) string { return ids[name] }))
					}
				})
			})
		}
	}
}

func TestSimRetryUsesTheUnitAsItIsNow(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const inner = "{id: k, jobs: [{id: a, on: n1, run: {command: %s}}]}"
		problemSite(s, fmt.Sprintf(inner, "old"), "{id: u, jobs: [{id: s, start: {unit: k}}]}")
		first := runUnit(s, "u", "a n1")
		setUnit(s, fmt.Sprintf(inner, "new"))
		out, err := s.Services().Jobs.OperateWork(s.Context(), tasktest.Actor(), first, work.WorkOperation{Verb: work.VerbContinue, DryRun: true})
		s.Must(err)
		wantText(s, out.Note, "uses it as it was")
		out = mustPaste(s, "retry u")
		time.Sleep(time.Second)
		run, err := s.Replica().Store.Run(s.Context(), sessionRuns(s, sessionRuns(s, out.Session)[0].Child)[0].Run)
		s.Must(err)
		wantText(s, out.Note+" "+run.Batch.Order.Command, "as it is now new")
		setUnit(s, fmt.Sprintf(inner, "newer"))
		wantRefusal(s, "retry k", workfact.OpenWithFormerUnit)
	})
}

func TestSimAcceptInNestedWork(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, "{id: k, jobs: [{id: a"+onN1+", {id: b, when: {job: a}"+onN1+"]}", "{id: u, jobs: [{id: s, start: {unit: k}}, {id: z, when: {job: s}"+onN1+"]}")
		id := runUnit(s, "u", "a n1")
		mustPaste(s, "accept u")
		wantRuns(s, id, "b n1, z n1")
	})
}

func TestSimAdviceAcceptsAStoppedJob(t *testing.T) {
	for _, stopped := range []futago.JobID{"a", "u"} {
		t.Run(string(stopped), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := problemSite(s, "{id: u, jobs: [{id: a"+onN1+", {id: b, when: {job: a}"+onN1+"]}")
				id := startSession(s, "u")
				endRun(s, id, futago.RunExited, func() { operate(s, id, stopped, futago.JobVerbStop) })
				wantSaid(s, "job-failed", "futago job accept "+id+" a,")
				wantRefusal(s, "retry u", workfact.Undecided)
				wantRuns(s, mustPaste(s, "accept "+id+" a").Session, "b n1")
				wantNotices(s, ops, "job-failed", "critical removed")
			})
		})
	}
}

func TestSimUnknownOutcomeInAnOpenSession(t *testing.T) {
	lose := func(s *tasktest.Sim) (session string) {
		setUnit(s, "{id: u, jobs: [{id: a, on: web1, run: {command: x}}, {id: b, when: {job: a}, on: web1, run: {command: x}}]}")
		id := startSession(s, "u")
		endRun(s, id, futago.RunIndeterminate)
		wantRefusal(s, "retry u", workfact.Undecided)
		return id
	}
	rerun := func(s *tasktest.Sim) {
		id := lose(s)
		mustPaste(s, "continue "+id+" --unknown")
		_, err := checked(s, futago.JobOperation{Session: id, Job: "a", Verb: futago.JobVerbStart, IfUnknown: true})
		if futago.CodeOf(err) != futago.CodeConflict {
			s.Errorf("a second start gives %v", err)
		}
		wantRefusal(s, "accept u a", workfact.NoneOpen)
		wantRefusal(s, "accept "+id+" a", workfact.StillOpen)
		wantRuns(s, id, "a web1, b web1")
	}
	t.Run("version 5", func(t *testing.T) { tasktest.RunStoredFrom(t, replicatest.StoredV5, rerun) })
	t.Run("version 6", func(t *testing.T) {
		tasktest.Run(t, func(s *tasktest.Sim) {
			s.AddNodes("web1")
			rerun(s)
			id := lose(s)
			mustPaste(s, "accept u")
			wantRuns(s, id, "b web1")
		})
	})
}

// Both operators have seen the failure, and apply refuses the second.
func TestSimPreconditionIsPartOfTheEntry(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, plainUnit)
		id := runUnit(s, "u", "a n1")
		op := futago.JobOperation{Session: id, Job: "a", Verb: futago.JobVerbStart, IfFailed: true}
		s.Must(s.Propose(&command.OperateSession{Operation: op}))
		wantRuns(s, id, "a n1")
		if futago.CodeOf(s.Propose(&command.OperateSession{Operation: op})) != futago.CodeConflict {
			s.Error("the job runs again")
		}
	})
}

func TestSimWhatIsGivenUpIsNamed(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, datedUnit)
		var ids []string
		for _, daysAgo := range []int{3, 2, 1} {
			play(s, startForDay(s, daysAgo), "a n1")
			ids = append(ids, listed(s, "u")[len(ids)].ID)
		}
		time.Sleep(2 * time.Second)
		mustPaste(s, "waive "+ids[0])
		a := wantSaid(s, "job-failed", "2 pieces")
		if a.Work != ids[1] {
			s.Errorf("the alert names %s, want the oldest of %q that is owed", a.Work, ids)
		}
		renamed := `{"id":"u","jobs":[{"id":"b","on":"n1","run":{"command":"x"}}]}`
		wantText(s, giveUp(s, resource.Change{Set: []json.RawMessage{[]byte(renamed)}, DryRun: true}), "gives up a in", ids[1], ids[2])
		wantText(s, giveUp(s, resource.Change{Remove: "u", DryRun: true}), "gives up unfinished work (2)", ids[1], ids[2], "--missing")
		_, err := s.Services().Alerts.OperateAlerts(s.Context(), tasktest.Actor(), alert.Operation{Action: alert.ActionResolve, IDs: []uint64{a.ID}})
		wantText(s, fmt.Sprint(err), "stay open", "job waive")
		if owed := listed(s, "u"); len(owed) != 2 {
			s.Errorf("resolving has left %+v", owed)
		}
	})
}

func TestSimRenamedFailureIsListedAsItRuns(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const unit = `{"id":"u","jobs":[{"id":"%[1]s","on":"n1","run":{"command":"x"}},{"id":"report","when":{"job":"%[1]s"},"on":"n1","run":{"command":"x"}}]}`
		problemSite(s, fmt.Sprintf(unit, "load"))
		runUnit(s, "u", "load n1")
		said := giveUp(s, resource.Change{Set: []json.RawMessage{fmt.Appendf(nil, unit, "load2")}})
		wantText(s, said, "gives up load in", "runs the unit's new jobs: load2")
		time.Sleep(5 * time.Second)
		wantText(s, fact.Text(listed(s, "u")[0].Left()), "did not run: report, load2")
		wantRuns(s, mustPaste(s, "retry u").Session, "load2 n1, report n1")
	})
}

func TestSimAcceptNamesOnlyWhatRuns(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, "{id: u, every_run: true, jobs: [{id: a"+onN1+", {id: b"+onN1+", {id: after, when: {job: join}"+onN1+
			", {id: join, when: {all: [{job: a}, {job: b}]}"+onN1+", {id: either, when: {any: [{job: a}, {job: b}]}"+onN1+"]}")
		for _, job := range []string{"a", "b"} {
			id := startSession(s, "u")
			play(s, id, "a n1", "b n1")
			out := mustPaste(s, "accept "+id+" "+job)
			wantText(s, out.Note, "runs either;")
			wantRuns(s, out.Session, "either n1")
		}
	})
}

func TestAdviceToRepeatAJobSaysToUndoIt(t *testing.T) {
	repeats := regexp.MustCompile(`retry \S+ (--as-is )?(--again|--from (JOB|\{from\}|\{first\}))`)
	found := 0
	for _, k := range fact.Kinds() {
		for text, undo := range map[string]string{k.English + k.Advice: "undo", k.Japanese + k.JapaneseAdvice: "元に戻"} {
			at := repeats.FindStringIndex(text)
			if at == nil {
				continue
			}
			found++
			if !strings.Contains(text[:at[0]], undo) {
				t.Errorf("%s repeats a job without a caution: %s", k.Code, text)
			}
		}
	}
	if found == 0 {
		t.Error("no advice repeats a job")
	}
}

func TestSimRunByHandWarns(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, datedUnit)
		run := func() string {
			who := tasktest.Actor()
			_, err := s.Services().Jobs.StartDays(s.Context(), who, batch.BusinessDays{Unit: "u"})
			s.Must(err)
			return strings.Join(who.Request.Notes, "\n")
		}
		setTrigger(s, "{name: t, start: {unit: u}, schedule: {cron: '30 * * * *', time_zone: UTC}}")
		if got := run(); got != "" {
			s.Errorf("an hourly unit that owes nothing gives %q", got)
		}
		play(s, openSession(s, "u"))
		setSchedule(s, 23)
		play(s, startForDay(s, 1), "a n1")
		wantText(s, run(), "business day 2027-01-03 is still owed", "trigger t will run business day 2027-01-04 again at 2027-01-04 23:00")
	})
}

func TestSimApprovalNeedsNoJob(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, "{id: u, jobs: [{id: a, approval: {question: A}}, {id: b, approval: {question: B}}, {id: c, when: {job: b}"+onN1+"]}")
		id := startSession(s, "u")
		approve := futago.JobOperation{Session: id, Verb: futago.JobVerbApprove}
		_, err := checked(s, approve)
		wantText(s, fmt.Sprint(err), "wait for approval: a, b")
		operate(s, id, "a", futago.JobVerbApprove)
		_, err = checked(s, approve)
		s.Must(err)
		wantRuns(s, id, "c n1")
	})
}

// The leader may read a waiver after a failure that has followed it.
func TestSimFailureOvertakesWaiver(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, "{id: u, jobs: [{id: a"+onN1+"]}")
		id, before := startSession(s, "u"), time.Now().UTC()
		play(s, id, "a n1")
		piece := openAlerts(s, "job-failed")[0].Work
		s.Write("a late waiver", func(b *record.Batch) error {
			return work.Waivers.Put(b, piece, work.Waiver{Work: piece, Why: work.ByOperator, At: before})
		})
		for _, want := range []int{1, 0} {
			alerts := openAlerts(s, "job-failed")
			if len(alerts) != want || len(listed(s, "")) != want {
				s.Fatalf("got %+v and %+v, want %d of each", alerts, listed(s, ""), want)
			}
			_, _ = paste(s, "waive "+piece)
		}
	})
}

func TestSimLogNameIsNoInput(t *testing.T) {
	for name, value := range map[string]string{"day": "session.day", "variable": "DAY"} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := problemSite(s, "{id: u, variables: [{name: DAY, ask: Day}], jobs: [{id: a, on: n1, run: {command: x, output_file: '/poll-{{"+value+"}}.log'}}]}")
				given := map[string]string{"day": "none", "variable": "'{{trigger.date}}'"}[name]
				setTrigger(s, "{name: t, start: {unit: u, variables: {DAY: "+given+"}}, schedule: {cron: '* * * * *', time_zone: UTC}}")
				for _, failing := range []string{"a n1", "", "a n1"} {
					time.Sleep(time.Minute)
					play(s, openSession(s, "u"), failing)
				}
				wantNotices(s, ops, "job-failed", "critical ok critical")
			})
		})
	}
}

func TestSimOverrunIsOneWarning(t *testing.T) {
	for name, c := range map[string]struct{ job, want string }{
		"hangs":       {"{id: a, start_within: 5m" + onN1, "warning removed"},
		"is held":     {"{id: a, hold: true" + onN1, "warning removed"},
		"has its own": {"{id: a, approval: {question: A}}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := problemSite(s, "{id: u, jobs: ["+c.job+"]}")
				s.SetAgents(connected{})
				setTrigger(s, "{name: t, start: {unit: u}, schedule: {cron: '1 */2 * * *', time_zone: UTC}}")
				var ids []string
				for range 3 {
					time.Sleep(70 * time.Second)
					ids = append(ids, openSession(s, "u"))
					if name == "hangs" {
						beginRun(s, sessionRuns(s, ids[len(ids)-1])[0])
					}
					s.Outage(90 * time.Minute)
					if len(ids) == 1 { // past an hour, but not past its next due time
						wantNotices(s, ops, "job-delayed", "")
					}
					s.Outage(time.Until(tasktest.Epoch.Add(time.Duration(len(ids)) * 2 * time.Hour)))
				}
				for _, id := range ids {
					_, err := checked(s, futago.JobOperation{Session: id, Verb: futago.JobVerbEnd, Value: new(0)})
					s.Must(err)
				}
				time.Sleep(5 * time.Second)
				wantNotices(s, ops, "job-delayed", c.want)
			})
		})
	}
}

// waiveWorkOf gives up the work that keeps an alert open, and names it.
func waiveWorkOf(s *tasktest.Sim, a alert.Alert) string {
	s.Helper()
	list, err := s.Services().Jobs.AlertWork(s.Context(), []uint64{a.ID})
	s.Must(err)
	for _, w := range list {
		if w.State != "running" {
			mustPaste(s, "waive "+w.ID)
		}
	}
	return fact.Text(work.GivenUp(list))
}
