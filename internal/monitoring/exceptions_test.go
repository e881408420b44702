package monitoring_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/node"
)

// exceptionsOfDB1 returns those of a disk monitor with further fields. The scope db has db1 and db2.
func exceptionsOfDB1(t *testing.T, fields string) monitoring.Exceptions {
	t.Helper()
	m := monitoringtest.Parse(t, "disk: {}, thresholds: {used_percent: {warning: 80}}, "+fields)
	m.On = "db"
	nodes := node.New([]futago.Node{{ID: "db1"}, {ID: "db2"}}, []futago.Scope{{ID: "db", Nodes: []futago.FacilityID{"db1", "db2"}}})
	return monitoring.Exceptions{Monitor: m, Nodes: nodes, Node: "db1"}
}

func warningOf(t monitoring.Threshold) string {
	if t.Warning == nil {
		return "off"
	}
	return fmt.Sprint(*t.Warning)
}

// warningsInForce returns those of / and /backup.
func warningsInForce(t *testing.T, e monitoring.Exceptions, node futago.FacilityID) string {
	t.Helper()
	own, err := e.Monitor.UsedBy(node)
	if err != nil {
		t.Fatal(err)
	}
	p, _ := monitoring.NewPolicy(&own).ForNode(e.Nodes, node)
	var words []string
	for _, key := range []string{"/", "/backup"} {
		word := warningOf(p.ThresholdsOf(key)["used_percent"])
		if len(p.Select(monitoring.Result{{Key: key}})) == 0 {
			word = "ignored"
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

func TestMostSpecificExceptionApplies(t *testing.T) {
	const (
		ofScope    = "{on: db, thresholds: {used_percent: {warning: 70}}}"
		ofEachItem = "{key: /backup, thresholds: {used_percent: {warning: 95}}}"
		ofOwnItem  = "{on: db1, key: /backup, thresholds: {used_percent: {warning: 96}}}"
	)
	for name, c := range map[string]struct {
		fields, steps, want string
		overrides           int
	}{
		"the item first":             {"", "/backup=97 =88", "88 97", 2},
		"the node first":             {"", "=88 /backup=97", "88 97", 2},
		"each twice":                 {"", "/backup=97 =88 /backup=98 =89", "89 98", 2},
		"between scope and item":     {"overrides: [" + ofScope + "," + ofEachItem + "]", "=88", "88 95", 3},
		"a hidden one is set again":  {"overrides: [" + ofOwnItem + "," + ofScope + "]", "/backup=97 =88", "88 97", 3},
		"a hidden one stays hidden":  {"overrides: [" + ofOwnItem + "," + ofScope + "]", "=88", "88 88", 3},
		"undo leaves the other":      {"", "/backup=97 =88 =undo", "80 97", 1},
		"a threshold is off":         {"", "/backup=off", "80 off", 1},
		"ignoring keeps a threshold": {"", "/backup=97 /backup=ignore /backup=check", "80 97", 1},
		"ignoring is undone":         {"", "/backup=ignore /backup=check", "80 80", 0},
		"an item stays ignored":      {"", "/backup=ignore /backup=97 /backup=undo", "80 ignored", 2},
		"an item stays included":     {"exclude: backup, overrides: [" + ofOwnItem + "]", "/backup=undo", "80 80", 1},
		"another pattern":            {"exclude: ^/snap", "/backup=97 /backup=undo", "80 80", 0},
		"a template's value":         {"uses: [{node: db1, values: {thresholds.used_percent.warning: '85'}}]", "=88 =undo", "80 80", 0},
	} {
		e := exceptionsOfDB1(t, c.fields)
		other := warningsInForce(t, e, "db2")
		for step := range strings.FieldsSeq(c.steps) {
			key, action, _ := strings.Cut(step, "=")
			limit, _ := monitoring.ParseNumber(action)
			switch action {
			case "ignore":
				e.Ignore(key)
			case "check":
				e.Undo(key, "")
			case "undo":
				e.Undo(key, "used_percent")
			case "off":
				e.SetThreshold(key, "used_percent", monitoring.Threshold{})
			default:
				e.SetThreshold(key, "used_percent", monitoring.Threshold{Warning: &limit})
			}
		}
		got := warningsInForce(t, e, "db1")
		if got != c.want || len(e.Monitor.Overrides) != c.overrides || warningsInForce(t, e, "db2") != other {
			t.Errorf("%s: got %s, want %s, with %+v", name, got, c.want, e.Monitor.Overrides)
		}
	}
}

func TestListOfExceptions(t *testing.T) {
	e := exceptionsOfDB1(t, `uses: [{node: db1, values: {thresholds.used_percent.warning: '85'}}], overrides: [
		{on: db, key: /data, thresholds: {used_percent: {warning: 95}}}, {on: db2, key: /other, disabled: true},
		{on: db1, key: /backup, thresholds: {used_percent: {warning: 97}}}, {on: db1, key: /mnt, disabled: true}]`)
	var got []string
	for _, x := range e.List() {
		got = append(got, fmt.Sprintf("%s %s on %s: %s, not %s", x.Key, x.Metric, x.On, warningOf(x.InForce), warningOf(x.Usual)))
	}
	want := []string{" used_percent on db1: 85, not 80", "/backup used_percent on db1: 97, not 85", "/data used_percent on db: 95, not 95", "/mnt  on db1: off, not off"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if len(e.Monitor.Overrides) != 4 || len(e.Monitor.Uses) != 1 {
		t.Errorf("listing has changed the monitor: %+v", e.Monitor)
	}
}
