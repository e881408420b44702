package device

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/resource/yamljson"
)

var noon = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)

// variables reads "OID=value" separated by ";". An OID that starts with E continues 1.3.6.1.4.1, and one with M 1.3.6.1.2.1.
func variables(text string) *recording {
	all := map[string]string{}
	for line := range strings.SplitSeq(strings.NewReplacer("E.", enterprises+".", "M.", "1.3.6.1.2.1.").Replace(text), ";") {
		oid, v, _ := strings.Cut(strings.TrimSpace(line), "=")
		all[oid] = v
	}
	return newRecording(all)
}

func setOf(tb testing.TB, profiles string) *Set {
	tb.Helper()
	list, err := yamljson.Read[Profile]([]byte(profiles))
	if err != nil {
		tb.Fatal(err)
	}
	set, err := NewSet(list, mib.NewTable(nil).Resolve)
	if err != nil {
		tb.Fatal(err)
	}
	return set
}

func read(t *testing.T, r *Reader, set *Set, agent snmpagent.Agent, at time.Time) string {
	t.Helper()
	result, err := r.Read(t.Context(), set, agent, at)
	if err != nil {
		return "error: " + err.Error()
	}
	var lines []string
	for _, i := range result {
		lines = append(lines, strings.Join(strings.Fields(fmt.Sprint(i.Key, " ", i.Outcome, " ", i.Values, " ", i.Message)), " "))
	}
	return strings.Join(lines, "; ")
}

func TestShipped(t *testing.T) {
	set, names := setOf(t, ""), map[string]bool{}
	for _, p := range Shipped() {
		if names[p.Name] || p.Description == "" {
			t.Errorf("profile %q is defined twice, or has no description", p.Name)
		}
		names[p.Name] = true
	}
	for _, c := range []struct{ name, table, device, want string }{
		{"the vendor's MIB before the standard one", CPU, "E.9.9.109.1.1.1.1.8.1=10; E.9.9.109.1.1.1.1.8.2=30; M.25.3.3.1.2.1=99", "[used_percent=20]"},
		{"a supplier's MIB behind Net-SNMP's object ID", CPU, "M.1.2.0=.E.8072.3.2.10; E.2021.11.11.0=1; E.4413.1.1.1.1.4.9.0=5 Secs ( 6.5%) 60 Secs ( 7%)", "[used_percent=6.5]"},
		{"Yamaha", Sensors, "M.1.2.0=.E.1182.1.55; E.1182.2.1.15.0=41", "Temperature [celsius=41]"},
		{"NEC", Memory, "M.1.2.0=.E.119.1.84.18.1; E.119.2.3.84.2.6.2.0=23", "Memory [used_percent=23]"},
		{"a MIB beside the object ID", CPU, "M.1.2.0=.E.259.10.1.39.103; E.259.10.1.39.1.39.2.1.0=75", "[used_percent=75]"},
		{"an idle time that is not computed", CPU, "E.2021.11.9.0=0; E.2021.11.10.0=0; E.2021.11.11.0=0", "no-data [] no device profile finds cpu values on this device (sysObjectID missing); see futago profile"},
		{"cache is not used memory", Memory, "E.2021.4.5.0=1000; E.2021.4.6.0=100; E.2021.4.14.0=50; E.2021.4.15.0=600", "Memory [used_percent=25]"},
		{"a pool that is always full", Memory, "E.9.9.48.1.1.1.2.1=Processor; E.9.9.48.1.1.1.5.1=1; E.9.9.48.1.1.1.6.1=3; E.9.9.48.1.1.1.2.2=lsmpi_io; E.9.9.48.1.1.1.5.2=9; E.9.9.48.1.1.1.6.2=0", "Processor [used_percent=25]"},
		{
			"fans", Sensors, "E.9.9.13.1.4.1.2.1=left; E.9.9.13.1.4.1.3.1=1; E.9.9.13.1.4.1.2.2=right; E.9.9.13.1.4.1.3.2=6; E.9.9.13.1.4.1.3.3=5; E.9.9.13.1.4.1.3.10=77",
			`Fan left [] normal; Fan right failed [] not functioning; Fan 3 down [] not present; Fan 10 no-data [] the state "77" is not in profile cisco`,
		},
		{"a name with the state in it", Sensors, "E.9.9.13.1.5.1.2.1=Sw1, PS1 Faulty, RPS NotExist; E.9.9.13.1.5.1.3.1=6", "Power Sw1, PS1 failed [] not functioning"},
		{"scale and precision", Sensors, "M.99.1.1.1.1.7=8; M.99.1.1.1.2.7=8; M.99.1.1.1.3.7=1; M.99.1.1.1.4.7=415000; M.99.1.1.1.5.7=1; M.47.1.1.1.1.7.7=Inlet", "Inlet [celsius=41.5] ok"},
		{"the device's own limit", Sensors, "E.171.12.11.1.8.1.2.1=81; E.171.12.11.1.8.1.3.1=79; M.1.2.0=.E.171.10.1", "Temperature 1 degraded [celsius=81] the reading is 81 °C, above the device's limit of 79 °C"},
		{"a placeholder is no temperature", Sensors, "E.25506.2.6.1.1.1.1.12.1=65535; E.25506.2.6.1.1.1.1.12.2=40", "2 [celsius=40]"},
		{"a UPS on battery", Sensors, "M.33.1.2.1.0=2; M.33.1.2.4.0=80; M.33.1.4.1.0=5", "Battery [charge_percent=80] normal; Output source failed [] on battery; the charge is 80%"},
		{"an APC UPS without a battery", Sensors, "E.318.1.1.1.2.1.1.0=5", "Battery failed [] no battery is connected"},
		{
			"an Eaton UPS", Sensors, "E.534.1.2.1.0=90; E.534.1.4.1.0=110; E.534.1.4.5.0=3",
			"Battery [runtime_minutes=1.5]; Output [load_percent=110] normal",
		},
		{"an Eaton UPS on battery", Sensors, "E.534.1.4.5.0=5", "Output failed [] on battery"},
		{"an Eaton UPS in a test", Sensors, "E.534.1.4.5.0=5; E.534.1.8.2.0=4; E.534.1.3.4.1.2.1=230", "Output [] battery test"},
		{
			"an Eaton UPS with both MIBs", Sensors, "E.534.1.2.1.0=90; E.534.1.4.1.0=40; E.534.1.4.5.0=3; M.33.1.2.1.0=2; M.33.1.4.1.0=3",
			"Battery [] normal; Output source [] normal",
		},
		{"toner", Sensors, "M.43.11.1.1.6.1.1=Black; M.43.11.1.1.8.1.1=200; M.43.11.1.1.9.1.1=0; M.43.11.1.1.8.1.2=-2; M.43.11.1.1.9.1.2=-3", "Black degraded [level_percent=0] empty; the level is 0%; 1.2 [] available"},
		{"a bad state has its reading", Sensors, "E.9.9.13.1.3.1.2.1=Inlet; E.9.9.13.1.3.1.3.1=70; E.9.9.13.1.3.1.6.1=3", "Temperature Inlet failed [celsius=70] the device reports the state critical; the reading is 70 °C"},
		{
			"inventory from two profiles", System, "M.1.1.0=Cisco IOS Software, Version 15.2(7)E4, RELEASE; M.1.2.0=.E.9.1.1; M.1.3.0=360000; M.47.1.1.1.1.5.9=3; M.47.1.1.1.1.11.9=S1; M.47.1.1.1.1.13.9=C2960",
			"[uptime_seconds=3600] model C2960, serial S1, firmware 15.2(7)E4",
		},
		{"another maker's description", System, "M.1.1.0=Windows Version 6.3; M.1.2.0=.E.311.1; M.1.3.0=360000", "[uptime_seconds=3600]"},
	} {
		if got := read(t, &Reader{Table: c.table}, set, variables(c.device), noon); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestSiteProfiles(t *testing.T) {
	device := variables("E.9.9.109.1.1.1.1.8.1=10; E.32473.1.0=70; M.25.3.3.1.2.1=99; M.2.1.0=4")
	for profiles, want := range map[string]string{
		`{name: own, cpu: [{columns: {v: 1.3.6.1.4.1.32473.1.0}, values: {used_percent: v}}]}`:                               "[used_percent=70]",
		`{name: own, objects: [1.3.6.1.4.1.32473], cpu: [{columns: {v: 1.3.6.1.4.1.32473.1.0}, values: {used_percent: v}}]}`: "[used_percent=10]",
		`{name: cisco, disabled: true}`: "[used_percent=99]",
		`{name: cisco, cpu: [{columns: {v: ifNumber.0}, values: {used_percent: "first(only(1, v > 9), pow(v, 2) % 9 + -1)"}}]}`: "[used_percent=6]",
	} {
		if got := read(t, &Reader{Table: CPU}, setOf(t, profiles), device, noon); got != want {
			t.Errorf("%s: got %s", profiles, got)
		}
	}
	const unnamed = `{name: own, sensors: [{key: k, columns: {v: acmeTemp}, values: {celsius: v}}]}`
	if got := read(t, &Reader{Table: Sensors}, setOf(t, unnamed), device, noon); !strings.HasPrefix(got, `no-data [] profile own: no MIB defines "acmeTemp"`) {
		t.Errorf("an unknown name: %s", got)
	}
}

func TestInvalidProfiles(t *testing.T) {
	for source, want := range map[string]string{
		`{key: k, columns: {v: 5}, values: {celsius: v}}`:                                            "a short one needs under",
		`{key: k, under: 1.3.6.1.4, columns: {v: 5}, values: {kelvin: v}}`:                           `"kelvin" is not one of celsius, rpm`,
		`{key: k, under: 1.3.6.1.4, columns: {v: 5}, values: {celsius: w}}`:                          `values.celsius: "w" is not in columns`,
		`{key: k, under: 1.3.6.1.4, columns: {v: 5}, values: {celsius: v +}}`:                        "is not a valid expression",
		`{key: k, under: 1.3.6.1.4, columns: {v: 5}, values: {celsius: v << 1}}`:                     "the operator << is not supported",
		`{key: k, under: 1.3.6.1.4, columns: {v: 5}, values: {celsius: abs(v)}}`:                     "is none of first",
		`{key: k, under: 1.3.6.1.4, columns: {v: 5}, values: {celsius: "match(v, v)"}}`:              "is not a string",
		`{key: k, under: 1.3.6.1.4, columns: {v: 5}, values: {celsius: 1}}`:                          "no expression uses a column",
		`{key: "{n}", under: 1.3.6.1.4, columns: {v: 5}, values: {celsius: v}}`:                      `key: "n" is not in columns`,
		`{key: k, under: 1.3.6.1.4, columns: {type: 5}, values: {celsius: type}}`:                    `"type" is reserved`,
		`{key: k, under: 1.3.6.1.4, columns: {state: 5}, state: {ok: {1: a}, absent: {1: b}}}`:       "has two labels",
		`{key: k, under: 1.3.6.1.4, columns: {state: 5}, state: {ok: {1: a}}, limits: {warning: 1}}`: "exactly one entry in values",
	} {
		p, err := yamljson.ReadOne[Profile]([]byte(`{name: p, sensors: [` + source + `]}`))
		if err == nil {
			err = Profiles.Validate(&p)
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", source, err)
		}
	}
}

// counting counts requests, and fails the walks of one OID.
type counting struct {
	snmpagent.Agent
	requests int
	broken   string
}

func (c *counting) Walk(oid string) (map[string]string, error) {
	c.requests++
	if oid == c.broken {
		return nil, errors.New("timeout")
	}
	return c.Agent.Walk(oid)
}

func TestOnlyAnsweredSourcesAreReadAgain(t *testing.T) {
	set, r, agent := setOf(t, ""), &Reader{Table: Sensors}, &counting{Agent: variables("E.9.9.13.1.4.1.3.1=1")}
	read(t, r, set, agent, noon)
	agent.Agent, agent.requests = variables("E.9.9.13.1.4.1.3.1=3; E.9.9.13.1.5.1.3.1=1"), 0
	if got := read(t, r, set, agent, noon.Add(time.Minute)); got != "Fan 1 failed [] the device reports the state critical" || agent.requests != 2 {
		t.Errorf("after %d walks: %s", agent.requests, got)
	}
	if got := read(t, r, set, agent, noon.Add(redetect)); got != "Fan 1 failed [] the device reports the state critical; Power 1 [] normal" {
		t.Errorf("after an hour: %s", got)
	}
	agent.broken = enterprises + ".9.9.13.1.4.1.3"
	if got := read(t, r, set, agent, noon.Add(redetect)); got != "error: timeout" {
		t.Errorf("a partial reading would close the fan's alert: %s", got)
	}
}

// Net-SNMP reports no processor load during its first minute.
func TestLateCPUIsFoundAtNextCheck(t *testing.T) {
	set, r := setOf(t, ""), &Reader{Table: CPU}
	read(t, r, set, variables("M.25.3.3.1.1.1=0.0"), noon)
	if got := read(t, r, set, variables("M.25.3.3.1.2.1=85"), noon.Add(time.Minute)); got != "[used_percent=85]" {
		t.Errorf("after a minute: %s", got)
	}
}

func TestServerIsNotNamedAsPrinter(t *testing.T) {
	r := &Reader{Table: Sensors}
	read(t, r, setOf(t, ""), variables("M.25.3.2.1.2.1=M.25.3.1.3; M.25.3.2.1.3.1=CPU; M.25.3.2.1.5.1=2"), noon)
	if got := r.Profiles(); len(r.sources) == 0 || len(got) > 0 {
		t.Errorf("%d sources have rows, and the profiles are %v", len(r.sources), got)
	}
}

func TestSameNamesKeepTheirRows(t *testing.T) {
	const second = "E.9.9.13.1.4.1.2.2=Tray; E.9.9.13.1.4.1.3.2=1"
	set, r := setOf(t, ""), &Reader{Table: Sensors}
	if got := read(t, r, set, variables("E.9.9.13.1.4.1.2.1=Tray; E.9.9.13.1.4.1.3.1=3;"+second), noon); got != "Fan Tray (1) failed [] the device reports the state critical; Fan Tray (2) [] normal" {
		t.Errorf("two fans: %s", got)
	}
	if got := read(t, r, set, variables(second), noon); got != "Fan Tray (2) [] normal" {
		t.Errorf("after the first was pulled: %s", got)
	}
}

func TestReboots(t *testing.T) {
	const day = 24 * time.Hour
	set := setOf(t, "")
	for name, c := range map[string]struct {
		before, after string
		later         time.Duration
		restarted     bool
	}{
		"running":               {"M.1.3.0=8640000", "M.1.3.0=8646000", time.Minute, false},
		"rebooted":              {"M.1.3.0=8640000", "M.1.3.0=3000", time.Minute, true},
		"between daily checks":  {"M.1.3.0=8640000", "M.1.3.0=8000000", day, true},
		"the counter wrapped":   {"M.1.3.0=4294964296", "M.1.3.0=3000", time.Minute, false},
		"only the agent starts": {"M.1.3.0=8640000; M.25.1.1.0=8650000", "M.1.3.0=3000; M.25.1.1.0=8656000", time.Minute, false},
	} {
		r := &Reader{Table: System}
		read(t, r, set, variables(c.before), noon)
		if got := read(t, r, set, variables(c.after), noon.Add(c.later)); strings.HasPrefix(got, string(monitoring.Degraded)) != c.restarted {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// A profile gives the same through a manager's pages as from the device itself.
func TestRemote(t *testing.T) {
	var text strings.Builder
	for i := range MaxPage + 500 {
		fmt.Fprintf(&text, "M.25.3.3.1.2.%d=%d;", i, i%2*50)
	}
	device := variables(text.String() + "E.9.1.0=1; M.1.2.0=.E.9.1")
	remote := Remote(func(q WalkRequest) (WalkPage, error) { return q.Page(t.Context(), device) })
	count := 0
	if err := remote.Each("", func(snmpagent.Variable) { count++ }); err != nil || count != MaxPage+502 {
		t.Errorf("%d variables, %v", count, err)
	}
	if got := read(t, &Reader{Table: CPU}, setOf(t, ""), remote, noon); got != "[used_percent=25]" {
		t.Errorf("got %s", got)
	}
}

func FuzzExpression(f *testing.F) {
	for _, seed := range []string{"v / 10", "first(v[1], match(v, `(\\d+)`), -pow(v, index))", `only(v, !(v == "x") && v % 0 < 1)`} {
		f.Add(seed, "41 C")
	}
	f.Fuzz(func(t *testing.T, expression, text string) {
		p := Profile{Name: "p", Sensors: []Source{{Key: "{v}", Columns: map[string]string{"v": "1.3.6.1.9"}, Values: map[string]string{"rpm": expression}}}}
		set, err := Only([]Profile{p}, mib.NewTable(nil).Resolve)
		if err != nil {
			return
		}
		result, err := (&Reader{Table: Sensors}).Read(t.Context(), set, newRecording(map[string]string{"1.3.6.1.9.1": text}), noon)
		if err != nil || len(result) != 1 {
			t.Errorf("%v, %v", result, err)
		}
	})
}

func TestValuesThatVanishAreNoData(t *testing.T) {
	set := setOf(t, "")
	for _, later := range []string{"M.25.3.3.1.2.1=65535", "M.2.1.0=4"} {
		r := &Reader{Table: CPU}
		if result, _ := r.Read(t.Context(), set, variables(later), noon); len(result) != 1 || !result[0].Empty {
			t.Errorf("a device without a CPU value: %+v", result)
		}
		read(t, r, set, variables("M.25.3.3.1.2.1=99"), noon)
		for range 2 {
			if result, _ := r.Read(t.Context(), set, variables(later), noon); len(result) != 1 || !result[0].Empty || result[0].Outcome != monitoring.NoData {
				t.Errorf("after %s: %+v", later, result)
			}
		}
	}
}

func TestSourcesCannotMultiplyOneColumn(t *testing.T) {
	column := map[string]string{}
	for i := range 1001 {
		column[fmt.Sprint("1.3.6.1.4.1.32473.1.", i+1)] = "20"
	}
	for _, when := range []string{"v > 0", "v < 0"} {
		source := `{key: "{index}", when: "` + when + `", columns: {v: 1.3.6.1.4.1.32473.1}, values: {celsius: v}},`
		set := setOf(t, `{name: own, sensors: [`+strings.Repeat(source, maxSources)+`]}`)
		if got := read(t, &Reader{Table: Sensors}, set, newRecording(column), noon); !strings.HasPrefix(got, "error: the profiles give more than") {
			t.Errorf("%s: %.100s", when, got)
		}
	}
}

func TestFreshAgentHasNoCPUYet(t *testing.T) {
	for ticks, want := range map[string]monitoring.Outcome{"300": monitoring.Pending, "12000": monitoring.NoData, "0": monitoring.NoData} {
		result, err := (&Reader{Table: CPU}).Read(t.Context(), setOf(t, ""), variables("M.1.3.0="+ticks), noon)
		if err != nil || result[0].Outcome != want {
			t.Errorf("after %s ticks: %+v, %v", ticks, result, err)
		}
	}
}

func TestUptimeThatReturnsIsNoReboot(t *testing.T) {
	r, set := &Reader{Table: System}, setOf(t, "")
	for i, ticks := range []string{"8640000", "3000", "8652000"} {
		if got := read(t, r, set, variables("M.1.3.0="+ticks), noon.Add(time.Duration(i)*time.Minute)); strings.Contains(got, "restarted") != (i == 1) {
			t.Errorf("reading %d: %s", i, got)
		}
	}
}

func TestSensorsThatReturnAreRead(t *testing.T) {
	set, power, both := setOf(t, ""), variables("E.9.9.13.1.5.1.3.1=1"), variables("E.9.9.13.1.4.1.3.1=1; E.9.9.13.1.5.1.3.1=1")
	for name, c := range map[string]struct {
		seen, missing bool
		after         time.Duration
	}{
		"silent during a search":    {seen: true, after: time.Second},
		"seen by an earlier leader": {missing: true, after: time.Second},
		"silent at the first check": {after: firstRedetect},
	} {
		r := &Reader{Table: Sensors, Missing: func() bool { return c.missing }}
		if c.seen {
			read(t, r, set, both, noon.Add(-redetect))
		}
		read(t, r, set, power, noon)
		if got := read(t, r, set, both, noon.Add(c.after)); got != "Fan 1 [] normal; Power 1 [] normal" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// The packs' rules name the same conditions.
func TestConditionsOfAUPSOutput(t *testing.T) {
	const standard, apc = "1.3.6.1.2.1.33.1.4.1.0", "1.3.6.1.4.1.318.1.1.1.4.1.1.0"
	for device, want := range map[string]alert.PartCondition{
		standard + "=3":                   alert.OnBattery,
		standard + "=5":                   alert.OnBattery,
		standard + "=4":                   alert.SensorFault(standard),
		standard + "=2":                   alert.SensorFault(standard),
		apc + "=10; M.1.2.0=.E.318.1.3.2": alert.SensorFault(apc),
	} {
		result, err := (&Reader{Table: Sensors}).Read(t.Context(), setOf(t, ""), variables(device), noon)
		if err != nil || !slices.ContainsFunc(result, func(i monitoring.Item) bool { return i.Condition == want }) {
			t.Errorf("%s: got %+v, %v; want the condition %s", device, result, err, want)
		}
	}
}

func TestHealthyStatesRuleOutEvents(t *testing.T) {
	const source = "1.3.6.1.2.1.33.1.4.1.0"
	for state, want := range map[string]alert.PartCondition{"3": alert.SensorFault(source), "4": "", "5": ""} {
		result, err := (&Reader{Table: Sensors}).Read(t.Context(), setOf(t, ""), variables(source+"="+state), noon)
		if err != nil || result[0].AlsoFreeOf != want {
			t.Errorf("the output source %s: got %+v, %v", state, result, err)
		}
	}
	result, err := (&Reader{Table: System}).Read(t.Context(), setOf(t, ""), variables("M.1.3.0=6000"), noon)
	if err != nil || result[0].Outcome != monitoring.Degraded || result[0].Condition != alert.Restart {
		t.Errorf("a minute after the start: got %+v, %v", result, err)
	}
}

func TestUnknownSupplyLevelRaisesNothing(t *testing.T) {
	policy := monitoring.NewPolicy(monitoringtest.Parse(t, "snmp: {table: sensors}"))
	for _, levels := range []string{"-2", "50 -2 -1 -3 50"} {
		var state monitoring.State
		reader, set := &Reader{Table: Sensors}, setOf(t, "")
		for level := range strings.FieldsSeq(levels) {
			result, err := reader.Read(t.Context(), set, variables("M.43.11.1.1.6.1.1=Black; M.43.11.1.1.8.1.1=100; M.43.11.1.1.9.1.1="+level), noon)
			if changes := state.Observe(policy, result); err != nil || len(changes) > 0 {
				t.Errorf("at %s of %s: got %+v, %v", level, levels, changes, err)
			}
		}
	}
}

func TestSensorWithoutItsStateIsUnread(t *testing.T) {
	set := setOf(t, `{name: own, sensors: [{key: fan, columns: {v: 1.3.6.1.4.1.32473.1, state: 1.3.6.1.4.1.32473.2}, values: {rpm: v}, state: {ok: {1: normal}}}]}`)
	for device, want := range map[string]bool{"E.32473.1.1=900; E.32473.2.1=1": false, "E.32473.1.1=900": true} {
		if r, err := (&Reader{Table: Sensors}).Read(t.Context(), set, variables(device), noon); err != nil || len(r) != 1 || r[0].Unread != want {
			t.Errorf("%s: got %+v, %v", device, r, err)
		}
	}
}
