package hinemos

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
)

type world struct{}

func (world) Nodes(id futago.FacilityID) []*futago.Node                { return []*futago.Node{{ID: id}} }
func (world) Places(string) int                                        { return 0 }
func (world) Ended(_, _ futago.JobID, _ time.Time) []futago.SessionJob { return nil }

// play runs a unit in the job engine. It returns the jobs that ran, in order, and then the unit's status or "waits".
func play(u futago.JobUnit, exitCodes map[string]int) (ran []string) {
	now, runner, status := time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC), engine.New(world{}), "waits"
	first, refused := runner.Start(now, must(engine.Prepare(futago.JobSession{ID: "s", Unit: u, StartedAt: now, ClusterVersion: 3}, nil)))
	if refused != nil {
		panic(refused)
	}
	for queue := []engine.Effects{first}; len(queue) > 0; queue = queue[1:] {
		for _, j := range queue[0].Jobs {
			if j.Job == u.ID && j.State == futago.JobEnded {
				status = string(j.Status)
			}
		}
		for _, a := range queue[0].Actions {
			if o := a.Order; o != nil {
				id := strings.Split(o.Name, "~")[1]
				ran, now = append(ran, id), now.Add(time.Second)
				queue = append(queue, runner.Ended(now, &futago.RunResult{Run: o.Name + ":" + string(o.Nodes[0]), End: futago.RunExited, ExitCode: exitCodes[id]}))
			}
		}
	}
	return append(ran, status)
}

func jobXML(parent, id, rest string) string {
	return fmt.Sprintf(`<JobInfo jobunitId="U" parentJobId=%q id=%q %s</JobInfo>`, parent, id, rest)
}

const commandXML = `type="2" facilityId="n" startCommand="true" `

func after(fields string) string { return "<objectGroup><objectInfo " + fields + "/></objectGroup>" }

func unitOf(list ...string) Result {
	return fromXML("<jobMasters>" + jobXML("TOP", "U", `type="0">`) + strings.Join(list, "") + "</jobMasters>")
}

func TestOrderAndEnds(t *testing.T) {
	next := jobXML("U", "B", commandXML+`unmatchEndFlg="true">`+after(`jobId="A" status="4"`))
	for _, c := range []struct {
		unit futago.JobUnit
		want string
	}{
		{sample().Units[2], "DUMP COPY.send COPY.receive PRINT normal"},
		{convert(must(ReadFiles("testdata/export-6.2"))).Units[0], "FIRST SECOND normal"},
		{unitOf(jobXML("U", "A", `type="14">`), next).Units[0], "waits"},
		{unitOf(jobXML("U", "A", `type="2" facilityId="n" startCommand="rm #[UNKNOWN]">`), next).Units[0], "waits"},
		{unitOf(jobXML("U", "A", commandXML+`calendar="true" calendarId="absent">`), next).Units[0], "waits"},
		{unitOf(jobXML("U", "A", commandXML+`skip="yes">`), next).Units[0], "waits"},
		{unitOf(jobXML("U", "A", commandXML+`>`+after(`type="9"`)), next).Units[0], "waits"},
		{unitOf(jobXML("U", "FIRST", commandXML+">"), jobXML("U", "A", commandXML+">"+after(`jobId="FIRST"`)), next).Units[0], "FIRST waits"},
		{unitOf(jobXML("U", "A", `type="1">`)).Units[0], "abnormal"},
		{unitOf(jobXML("U", "N", `type="1">`), jobXML("N", "X", commandXML+">"+after(`jobId="Y"`)), jobXML("N", "Y", commandXML+">"),
			jobXML("U", "A", `type="7" referJobId="N">`+after(`jobId="N"`)), next).Units[0], "Y X A_Y A_X B normal"},
	} {
		if got := strings.Join(play(c.unit, map[string]int{"DUMP": 12, "FIRST": 1}), " "); got != c.want {
			t.Errorf("got %s, want %s: %+v", got, c.want, c.unit)
		}
	}
}

// modelJob waits for one earlier job. Exit codes 0 and 1 are normal and warning.
type modelJob struct {
	after, kind, operand, code int
	constants                  [3]int
	skip, exclusive            bool
	skipped, unmet, excluded   end
}

func (m modelJob) xml(i int) string {
	text := commandXML + fmt.Sprintf(`normalEndValue="%d" warnEndValue="%d" abnormalEndValue="%d" skip="%t" exclusiveBranch="%t" unmatchEndFlg="true"`,
		m.constants[0], m.constants[1], m.constants[2], m.skip, m.exclusive)
	for prefix, e := range map[string]end{"skip": m.skipped, "unmatch": m.unmet, "exclusiveBranch": m.excluded} {
		text += fmt.Sprintf(` %sEndStatus="%d" %[1]sEndValue="%[3]d"`, prefix, e.status, e.value)
	}
	text += ">"
	if i > 0 {
		text += after(fmt.Sprintf(`jobId="%d" type="%d" status="%d" value="%[3]d" numberDecisionCondition="5"`, m.after, m.kind, m.operand))
	}
	return jobXML("U", strconv.Itoa(i), text)
}

// expected plays a net by Hinemos's rules.
func expected(net []modelJob) (ran []string) {
	ended, worst := make([]end, len(net)), normal
	holds := func(m modelJob) bool {
		e := ended[max(m.after, 0)]
		return m.after < 0 || map[int]bool{onStatus: e.status == m.operand, onValue: e.value <= m.operand, onExitCode: e.ran && e.code <= m.operand}[m.kind]
	}
	for i, m := range net {
		chosen := slices.IndexFunc(net, func(o modelJob) bool { return o.after == m.after && holds(o) })
		if chosen < 0 {
			chosen = slices.IndexFunc(net, func(o modelJob) bool { return o.after == m.after })
		}
		switch {
		case i > 0 && net[m.after].exclusive && chosen != i:
			ended[i] = net[m.after].excluded
		case !holds(m):
			ended[i] = m.unmet
		case m.skip:
			ended[i] = m.skipped
		default:
			ended[i], ran = end{m.code, m.constants[m.code], m.code, true}, append(ran, strconv.Itoa(i))
		}
		if !slices.ContainsFunc(net, func(o modelJob) bool { return o.after == i }) {
			worst = max(worst, ended[i].value)
		}
	}
	return append(ran, string(statuses[worst]))
}

func TestRandomNetsEndAsInHinemos(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		some := func() end { return end{status: r.IntN(3), value: r.IntN(3)} }
		net, list, codes := make([]modelJob, 2+r.IntN(6)), []string{}, map[string]int{}
		for i := range net {
			m := modelJob{
				after: -1, kind: []int{onStatus, onValue, onExitCode}[r.IntN(3)], operand: r.IntN(3), code: r.IntN(3), constants: [3]int{r.IntN(2), r.IntN(3), r.IntN(3)},
				exclusive: r.IntN(2) == 0, skipped: some(), unmet: some(), excluded: some(),
			}
			if i > 0 {
				m.after = r.IntN(i)
				m.skip = !net[m.after].exclusive && r.IntN(4) == 0
			}
			net[i], list, codes[strconv.Itoa(i)] = m, append(list, m.xml(i)), m.code
		}
		got := play(unitOf(list...).Units[0], codes)
		slices.Sort(got)
		if !slices.Equal(got, expected(net)) {
			t.Fatalf("seed %d: got %v, want %v for %+v", seed, got, expected(net), net)
		}
	}
}

func TestDeniedStandInAsksAgain(t *testing.T) {
	u := unitOf(jobXML("U", "A", `type="14">`), jobXML("U", "B", commandXML+">"+after(`jobId="A" status="4"`))).Units[0]
	now, runner := time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC), engine.New(world{})
	if _, refused := runner.Start(now, must(engine.Prepare(futago.JobSession{ID: "s", Unit: u, StartedAt: now, ClusterVersion: 3}, nil))); refused != nil {
		t.Fatal(refused)
	}
	for _, verb := range []futago.JobVerb{futago.JobVerbDeny, futago.JobVerbDeny, futago.JobVerbApprove} {
		now = now.Add(time.Minute)
		runner.Advance(now)
		effects, refused := runner.Operate(now, futago.JobOperation{Session: "s", Job: "A", Verb: verb})
		started := slices.ContainsFunc(effects.Actions, func(a engine.Action) bool { return a.Order != nil })
		if refused != nil || started != (verb == futago.JobVerbApprove) {
			t.Fatalf("%s: the successor started: %t, %v", verb, started, refused)
		}
	}
}
