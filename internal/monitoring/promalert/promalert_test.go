package promalert

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
)

func TestTemplate(t *testing.T) {
	data := templateData{Labels: map[string]string{"instance": "db.example.com:9100", "n": "2048"}, Value: 0.01234}
	for text, want := range map[string]string{
		`{{ $labels.instance | stripDomain }} {{ .Labels.none }}{{ $value | printf "%.1f" }}`:           "db:9100 0.0",
		`{{ humanize $value }} {{ humanize1024 $labels.n }} {{ humanizePercentage $value }}`:            "12.34m 2ki 1.234%",
		`{{ humanizeDuration 3700 }} {{ reReplaceAll "(.*?)\\..*" "$1" $labels.instance | title }}`:     "1h 1m 40s Db",
		`{{ range $k, $v := $labels }}{{ $k }} {{ end }}{{ if gt $value 0.0 }}{{ $labels.n }}{{ end }}`: "instance n 2048",
		`{{ printf "%999999d" 1 }}`:       "<error",
		`{{ humanize $labels.instance }}`: "<error",
	} {
		tpl, err := ParseTemplate(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := tpl.expand(data); got != want && (want != "<error" || !strings.HasPrefix(got, want)) {
			t.Errorf("%s: got %q", text, got)
		}
	}
	for _, text := range []string{
		`{{ query "up" }}`, `{{ range 1000 }}{{ end }}`, `{{ $labels = 9 }}`, `{{ with $labels := 9 }}{{ range $labels }}{{ end }}{{ end }}`,
		`{{ range $labels }}{{ range $labels }}{{ end }}{{ end }}`, `{{ define "a" }}{{ end }}`, `{{ $x`,
	} {
		if _, err := ParseTemplate(text); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}

func TestActive(t *testing.T) {
	c := &monitoring.PromQL{For: futago.Duration(2 * time.Minute), KeepFiringFor: futago.Duration(2 * time.Minute)}
	a, got := Active{}, ""
	for i, present := range "xx.xxx.x...x" {
		var found []Firing
		if present == 'x' {
			found = []Firing{{Key: "k"}}
		}
		r := a.Update(c, found, time.Unix(int64(60*i), 0), time.Minute)
		got += string(append(r, monitoring.Item{Outcome: "."})[0].Outcome[:1])
	}
	if want := "pp.ppfffff.p"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPosted(t *testing.T) {
	nodes := node.New([]futago.Node{{ID: "db", Platform: futago.PlatformLinux, Addresses: []netip.Addr{netip.MustParseAddr("2001:db8::1")}}}, nil)
	long := strings.Repeat("<", 300)
	list, err := ParsePosted([]byte(`[{"labels":{"x":"1"}},
		{"labels":{"alertname":"A","instance":"[2001:db8::1]:9100","severity":"info"},"annotations":{"z":"1","summary":"s"}},
		{"labels":{"alertname":"B","instance":"https://shop.test/a","l":"` + long + `1"},"endsAt":"1970-01-01T00:02:00Z"},
		{"labels":{"alertname":"B","instance":"https://shop.test/a","l":"` + long + `2"},"endsAt":"1970-01-01T00:01:00Z"}]`))
	if err == nil || len(list) != 3 {
		t.Fatalf("got %v, %v", list, err)
	}
	now := time.Unix(60, 0)
	a, b, c := list[0].Signal(nodes, now), list[1].Signal(nodes, now), list[2].Signal(nodes, now)
	if a.Node != "db" || a.Priority != alert.Warning || a.Message != "s; z: 1" || a.Expire != resolveTimeout {
		t.Errorf("got %+v", a)
	}
	if b.Node != "shop.test" || b.Priority != alert.Critical || b.Expire != time.Minute || b.Subject != b.Clipped() || b.Key == c.Key || c.Priority != alert.OK {
		t.Errorf("got %+v and %+v", b, c)
	}
}

func TestKeyOf_QuotesCommas(t *testing.T) {
	if got := keyOf(exposition.FromMap(map[string]string{"a": "1,b=2", "c": "3"})); got != `a="1,b=2",c=3` {
		t.Errorf("got %s", got)
	}
}

func TestParsePostedStopsAtTheLimit(t *testing.T) {
	alerts := strings.Repeat(`{"labels":{"alertname":"a"}},`, MaxPosted)
	if list, err := ParsePosted([]byte("[" + strings.TrimSuffix(alerts, ",") + "]")); err != nil || len(list) != MaxPosted {
		t.Errorf("got %d alerts, %v", len(list), err)
	}
	if _, err := ParsePosted([]byte("[" + alerts + `"never decoded"]`)); err == nil || !strings.Contains(err.Error(), "more than 2000 alerts") {
		t.Errorf("got %v", err)
	}
}
