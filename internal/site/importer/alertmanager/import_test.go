package alertmanager_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/site/importer/alertmanager"
	"github.com/futago/futago/internal/test/tier"
)

var now = time.Date(2027, 1, 4, 1, 0, 0, 0, time.UTC) // a Monday, at 10:00 in Tokyo

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func convert(t *testing.T, path string) alertmanager.Result {
	t.Helper()
	r, err := alertmanager.Convert(must(os.ReadFile(path)), alertmanager.Options{ReadFile: os.ReadFile, Now: now})
	for i := 0; i < len(r.Routes) && err == nil; i++ {
		err = alert.Routes.Validate(&r.Routes[i])
	}
	for i := 0; i < len(r.Dependencies) && err == nil; i++ {
		err = alert.Dependencies.Validate(&r.Dependencies[i])
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// channels returns where the alert engine sends an alert, whose labels are written as name=value.
func channels(t *testing.T, r alertmanager.Result, pairs []string) []string {
	labels := map[string]string{}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		labels[name] = value
	}
	state := must(alert.Load(t.Context(), &recordtest.Memory{}, "x"))
	state.Accept(now, alert.Input{Signals: []alert.Signal{{Source: alert.FromPrometheus, Priority: alert.Critical, Labels: labels}}})
	state.Plan(now.Add(time.Minute), &alert.Config{Routes: r.Routes, Nodes: node.New(nil, nil)})
	var list []string
	for _, d := range state.Ready(now.Add(time.Minute)) {
		list = append(list, d.Channel)
	}
	return list
}

func TestExample(t *testing.T) {
	r := convert(t, "testdata/alertmanager.yml")
	for labels, want := range map[string]string{
		"alertname=Watchdog":                   "",
		"env=test":                             "ops ops-2",
		"env=prod":                             "audit",
		"env=test team=db-east":                "db-team",
		"env=test team=db-test":                "ops ops-2",
		"team=db severity=critical":            "audit pager",
		"env=test team=app":                    "chat",
		"env=test team=apps severity=critical": "ops ops-2",
	} {
		if got := strings.Join(channels(t, r, strings.Fields(labels)), " "); got != want {
			t.Errorf("%s goes to %q, want %q", labels, got, want)
		}
	}
	var notes []string
	for _, n := range r.Notes {
		notes = append(notes, n.Where+": "+strings.Fields(n.Text)[0])
	}
	want := []string{
		"the file: templates:", "receiver db team, email: headers:", "receiver chat, slack: channel:", "receiver sms: pushover_configs:",
		"route: group_interval:", "time interval maintenance: its",
	}
	if !slices.Equal(notes, want) || strings.Contains(fmt.Sprint(r.Notes), "secret") {
		t.Errorf("the notes are %q", r.Notes)
	}
	for _, route := range r.Routes {
		silentEnds := route.Channels[0] == "ops" || route.Channels[0] == "chat"
		if (route.Ends == "none") != silentEnds || (route.Repeat.D() == 24*time.Hour) != slices.Contains([]string{"db-team", "pager"}, route.Channels[0]) {
			t.Errorf("%+v", route)
		}
	}
	if got := r.Dependencies[0].Labels.String(); got != "alertname!~(?:A)|(?:B),severity=~warning|info" {
		t.Error(got)
	}
	if m := r.Channels[0].Mail; len(m.To) != 2 || m.Security != "starttls" || string(r.Channels[2].Webhook.Headers["Authorization"]) != "Bearer token-secret" {
		t.Errorf("%+v", r.Channels)
	}
}

func TestTimeIntervals(t *testing.T) {
	calendars := must(calendar.Compile(convert(t, "testdata/alertmanager.yml").Calendars))
	for _, c := range []struct {
		name, at string
		sends    bool
	}{
		{"am-office", "2027-01-04 00:00", true},
		{"am-office", "2027-01-04 08:30", false},
		{"am-office", "2027-01-09 01:00", false},
		{"am-not-maintenance", "2027-02-06 21:59", true},
		{"am-not-maintenance", "2027-02-06 23:59", false},
		{"am-not-maintenance", "2027-02-13 23:00", true},
		{"am-not-maintenance", "2050-12-26 12:00", false},
		{"am-not-maintenance", "2027-02-28 12:00", false},
		{"am-not-maintenance", "2028-02-29 12:00", true},
	} {
		if calendars[c.name].Operates(must(time.Parse("2006-01-02 15:04", c.at))) != c.sends {
			t.Errorf("%s at %s: want %t", c.name, c.at, c.sends)
		}
	}
}

func TestInvalidFiles(t *testing.T) {
	const head = "receivers: [{name: a, webhook_configs: [{url: 'http://h/'}]}]\n"
	for _, text := range []string{
		"", "route: [", "receivers: my-secret", head + "route: {receiver: b}", head + "route: {receiver: a, routes: [{matchers: [team]}]}",
		head + "route: {receiver: a, routes: [{match_re: {a: '('}}]}", head + "route: {receiver: a, routes: [{mute_time_intervals: [x]}]}",
	} {
		_, err := alertmanager.Convert([]byte(text), alertmanager.Options{})
		if err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

var (
	labelNames  = []string{"team", "env", "severity"}
	labelValues = []string{"", "a", "ab", "b", "a*", "c,d"}
	receivers   = []string{"r0", "r1", "r2", "r3", "r4", "null"}
)

func pick(random *rand.Rand, list ...string) string { return list[random.IntN(len(list))] }

// randomRoutes writes the field routes, in all three syntaxes for conditions.
func randomRoutes(random *rand.Rand, depth int) string {
	var routes []string
	for range random.IntN(2+depth) + depth/3 {
		fields := []string{fmt.Sprint("continue: ", random.IntN(3) == 0)}
		var matchers []string
		for range pick(random, "", "x", "x", "x", "xx", "xx", "xxx") {
			condition := pick(random, "=", "!=") + fmt.Sprintf("%q", pick(random, labelValues...))
			if random.IntN(2) == 0 {
				condition = pick(random, "=~", "!~") + fmt.Sprintf("%q", pick(random, "a.*", "a|b", ".+", "b|", "[a-c],?d?"))
			}
			matchers = append(matchers, "'"+pick(random, labelNames...)+condition+"'")
		}
		fields = append(fields, "matchers: ["+strings.Join(matchers, ", ")+"]")
		if random.IntN(6) == 0 {
			fields = append(fields, fmt.Sprintf("%s: {%s: '%s'}", pick(random, "match", "match_re"), pick(random, labelNames...), pick(random, "a", "a*", "a|b")))
		}
		if random.IntN(5) > 0 {
			fields = append(fields, "receiver: '"+pick(random, receivers...)+"'")
		}
		if depth > 1 {
			fields = append(fields, randomRoutes(random, depth-1))
		}
		routes = append(routes, "{"+strings.Join(fields, ", ")+"}")
	}
	return "routes: [" + strings.Join(routes, ", ") + "]"
}

// amtoolReceivers returns where Alertmanager sends an alert, sorted.
func amtoolReceivers(t *testing.T, path string, pairs []string) []string {
	t.Helper()
	args := []string{"config", "routes", "test", "--config.file", path}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		args = append(args, fmt.Sprintf("%s=%q", name, value))
	}
	out, err := exec.CommandContext(t.Context(), "amtool", args...).Output()
	if err != nil {
		t.Fatalf("amtool %q: %v\n%s", args, err, must(os.ReadFile(path)))
	}
	return slices.Compact(slices.Sorted(strings.SplitSeq(strings.TrimSpace(string(out)), ",")))
}

var seeds = flag.Uint64("seeds", 8, "number of route trees to compare with amtool")

func TestRoutesAgreeWithAmtool(t *testing.T) {
	tier.Lab(t)
	compared, reached := 0, map[string]bool{}
	for seed := range *seeds {
		random, path := rand.New(rand.NewPCG(seed, 0)), filepath.Join(t.TempDir(), "alertmanager.yml")
		text := "route: {receiver: r0, " + randomRoutes(random, 3) + "}\nreceivers:\n- {name: 'null'}\n"
		for _, name := range receivers[:5] {
			text += "- {name: " + name + ", webhook_configs: [{url: 'http://127.0.0.1/'}]}\n"
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		r := convert(t, path)
		if len(r.Notes) > 0 {
			t.Fatalf("seed %d: %v", seed, r.Notes)
		}
		for range 12 {
			pairs := []string{"alertname=A"}
			for _, name := range labelNames {
				if value := pick(random, labelValues...); value != "" {
					pairs = append(pairs, name+"="+value)
				}
			}
			want := slices.DeleteFunc(amtoolReceivers(t, path, pairs), func(name string) bool { return name == "null" })
			if got := channels(t, r, pairs); !slices.Equal(got, want) {
				t.Fatalf("seed %d: %q goes to %q, and in Alertmanager to %q\n%s", seed, pairs, got, want, text)
			}
			compared, reached[fmt.Sprint(want)] = compared+1, true
		}
	}
	if len(reached) < 6 {
		t.Errorf("%d label sets reached only %v", compared, reached)
	}
}
