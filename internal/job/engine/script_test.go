package engine_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/resource/yamljson"
)

var update = flag.Bool("update", false, "write what happens into the scripts of testdata")

// TestScripts plays the files of testdata: units as YAML, then a line "===", then what
// happens to them. Indented lines are what the engine does about it.
//
//	start UNIT [JOB] [NAME=VALUE]...   a session: s1, s2, …
//	plan UNIT [JOB] [NAME=VALUE]...
//	version N                          of the sessions from here on
//	defaults                           the sessions from here on have SafeDefaults
//	wait DURATION
//	outage DURATION                    a wait without a leader
//	begins JOB@NODE[/SESSION]
//	ends JOB[@NODE][/SESSION] VALUE|signalled|not-started|indeterminate [OUTPUT]
//	hold, release, skip, run, stop, end, approve, deny JOB[/SESSION] [VALUE] [@NODE]...
//	waits [SESSION]
func TestScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no scripts", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got := play(t, string(b))
			if *update {
				if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			} else if d := gocmp.Diff(strings.Split(string(b), "\n"), strings.Split(got, "\n")); d != "" {
				t.Errorf("go test ./internal/job/engine -run Scripts -update would change this:\n%s", d)
			}
		})
	}
}

// script is one file being played.
type script struct {
	*rig
	units map[string]futago.JobUnit
}

// play returns the script with what really happened.
func play(t *testing.T, text string) string {
	head, tail, ok := strings.Cut(text, "\n===\n")
	if !ok {
		t.Fatal("no === in it")
	}
	s := script{newRig(t), map[string]futago.JobUnit{}}
	s.nodes = []*futago.Node{
		{ID: "n1", Platform: futago.PlatformLinux, JobPriority: 1, Variables: map[string]string{"disk": "/dev/sda"}},
		{ID: "n2", Platform: futago.PlatformLinux, JobPriority: 2, JobSlots: 1, Variables: map[string]string{"disk": "/dev/sdb"}},
		{ID: "n3", Platform: futago.PlatformLinux, Unmanaged: true},
		{ID: "w1", Platform: futago.PlatformWindows},
	}
	s.scopes["web"] = []futago.FacilityID{"n1", "n2", "n3"}
	for _, id := range []futago.FacilityID{"f1", "f2", "f3", "f4"} {
		s.nodes, s.scopes["farm"] = append(s.nodes, &futago.Node{ID: id}), append(s.scopes["farm"], id)
	}
	s.queues["one"] = 1
	units, err := yamljson.Read[futago.JobUnit]([]byte(head))
	if err != nil {
		t.Fatal(err)
	}
	for _, u := range units {
		s.units[string(u.ID)] = u
	}
	var out strings.Builder
	out.WriteString(head + "\n===\n")
	for line := range strings.Lines(tail) {
		if strings.HasPrefix(line, "  ") {
			continue
		}
		out.WriteString(line)
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			out.WriteString(s.step(words))
		}
	}
	return out.String()
}

func (s script) step(words []string) string {
	switch verb, args := words[0], words[1:]; verb {
	case "start", "plan":
		js := futago.JobSession{Unit: s.units[args[0]], Trigger: futago.JobTrigger{Kind: "manual", By: "ann"}, Given: map[string]string{}}
		for _, a := range args[1:] {
			name, value, given := strings.Cut(a, "=")
			switch {
			case name == "run":
				js.Trigger = futago.JobTrigger{Kind: "job", Run: value}
			case name == "after":
				js.After = value
			case given:
				js.Given[name] = value
			default:
				js.Job = futago.JobID(a)
			}
		}
		if verb == "plan" {
			return s.plan(js)
		}
		out, err := s.start(js)
		return show(out) + refusal(err)
	case "defaults":
		s.safeDefaults = true
		return ""
	case "version":
		s.version = uint32(args[0][0] - '0')
		return ""
	case "wait", "outage":
		d, err := time.ParseDuration(args[0])
		if err != nil {
			s.t.Fatalf("%v", err)
		}
		if verb == "outage" {
			s.outages = s.outages.With(futago.Period{From: s.now, Until: s.now.Add(d)})
		}
		return show(s.wait(d))
	case "waits":
		var b strings.Builder
		for _, w := range s.Waits(s.now, cmp.Or(strings.Join(args, ""), "s1")) {
			fmt.Fprintf(&b, "  %s waits for %s", w.Job, w.For)
			if !w.Until.IsZero() {
				fmt.Fprintf(&b, " %s", w.Until.Format("Jan 2 15:04"))
			}
			if w.Agent {
				b.WriteString(" by its agent")
			}
			if w.Node != "" {
				fmt.Fprintf(&b, " on %s", w.Node)
			}
			if w.Detail != "" {
				fmt.Fprintf(&b, ": %s", w.Detail)
			}
			b.WriteByte('\n')
		}
		return b.String()
	case "begins":
		session, job, node := place(args[0])
		return show(s.began(s.runs[key(session, job)][node].Run))
	case "ends":
		return s.ends(args)
	default:
		return s.verb(verb, args)
	}
}

func (s script) plan(js futago.JobSession) string {
	js.ID, js.StartedAt = "plan", s.now
	steps, err := engine.Plan(s, js, calendars)
	var b strings.Builder
	for _, x := range steps {
		fmt.Fprintf(&b, "  %s %s", x.At.Format("15:04"), x.Job)
		if x.Nodes != nil {
			fmt.Fprintf(&b, " on %s", strings.Trim(fmt.Sprint(x.Nodes), "[]"))
		}
		for _, more := range []string{x.Text, string(x.Reason), x.Detail} {
			if more != "" {
				b.WriteString(": " + more)
			}
		}
		b.WriteByte('\n')
	}
	return b.String() + refusal(err)
}

// place reads JOB[@NODE][/SESSION].
func place(text string) (session string, job futago.JobID, node futago.FacilityID) {
	text, session, _ = strings.Cut(text, "/")
	id, n, _ := strings.Cut(text, "@")
	return cmp.Or(session, "s1"), futago.JobID(id), futago.FacilityID(n)
}

func (s script) ends(args []string) string {
	session, job, node := place(args[0])
	for _, x := range s.runs[key(session, job)] {
		if node != "" && x.Node != node || x.State != futago.JobRunning {
			continue
		}
		res := futago.RunResult{Run: x.Run, Facility: x.Node, End: futago.RunEnd(args[1])}
		if value, err := strconv.Atoi(args[1]); err == nil {
			res.End, res.ExitCode = futago.RunExited, value
		}
		switch text := strings.Join(args[2:], " "); res.End {
		case futago.RunExited:
			res.Stdout.Tail = []byte(text)
		case futago.RunSignalled:
			res.Signal = text
		default:
			res.Detail = text
		}
		return show(s.end(res))
	}
	return "  it is not running\n"
}

func (s script) verb(verb string, args []string) string {
	op := futago.JobOperation{Verb: futago.JobVerb(verb), By: "ann"}
	if verb == "run" {
		op.Verb = futago.JobVerbStart
	}
	op.Session, op.Job, _ = place(args[0])
	for _, a := range args[1:] {
		if node, ok := strings.CutPrefix(a, "@"); ok {
			op.Nodes = append(op.Nodes, futago.FacilityID(node))
		} else if value, err := strconv.Atoi(a); err == nil {
			op.Value = &value
		} else if a == "fresh" {
			op.Fresh = true
		} else {
			op.By = a
		}
	}
	out, refused := s.operate(op)
	if refused != nil {
		return show(out) + refusal(refused)
	}
	return show(out)
}

func refusal(err error) string {
	if err == nil {
		return ""
	}
	return "  refused: " + err.Error() + "\n"
}
