package prometheus

import (
	"bytes"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
)

func site() Site {
	return Site{Nodes: node.New([]futago.Node{{ID: "web1", Platform: futago.PlatformLinux, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}}, nil)}
}

func TestConvert(t *testing.T) {
	s := site()
	r, err := Convert([]string{"testdata/rules.yml", "testdata/prometheus.yml"}, s)
	if err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	for _, n := range r.Notes {
		fmt.Fprintf(&got, "# %s: %s: %s\n", n.Effect, n.Where, n.Text)
	}
	if strings.Contains(got.String(), "s3cret") {
		t.Errorf("a note has a secret:\n%s", &got)
	}
	_, _ = yamljson.Write(&got, r.Nodes), yamljson.Write(&got, r.Monitors)
	here, _ := os.Getwd()
	got = *bytes.NewBufferString(strings.ReplaceAll(got.String(), here, "."))
	if os.Getenv("FUTAGO_UPDATE") != "" {
		_ = os.WriteFile("testdata/converted.txt", got.Bytes(), 0o644)
	}
	if want, _ := os.ReadFile("testdata/converted.txt"); got.String() != string(want) {
		t.Errorf("it differs from testdata/converted.txt, which FUTAGO_UPDATE=1 rewrites:\n%s", &got)
	}

	s.Nodes, s.Monitors = node.New(append(s.Nodes.Repository().Nodes, r.Nodes...), nil), r.Monitors
	s.Monitors[0].Disabled = true
	again, err := Convert([]string{"testdata/prometheus.yml"}, s)
	if err != nil || len(again.Nodes) > 0 || !reflect.DeepEqual(again.Monitors, s.Monitors) {
		t.Errorf("a second import changes something: %+v, %v", again, err)
	}

	s.Monitors[0].Description = "ours"
	if again, err = Convert([]string{"testdata/prometheus.yml"}, s); err != nil || again.Monitors[0].Name != s.Monitors[0].Name+"-2" {
		t.Errorf("a monitor of the site was replaced: %+v, %v", again.Monitors[0], err)
	}
}

func TestConvert_BadFiles(t *testing.T) {
	for text, want := range map[string]string{
		"scrape_configs:\n- job_name: a\n  basic_auth: s3cret":                     "line 3",
		"scrape_configs:\n- job_name: a\n  basic_auth: {password: *s3cret}":        "anchor",
		"scrape_configs:\n- job_name: a\n  job_name: b":                            "already defined",
		"scrape_configs:\n- static_configs: []":                                    "no job_name",
		"scrape_configs:\n- {job_name: a, scrape_interval: 15}":                    "duration",
		"scrape_configs:\n- {job_name: a, relabel_configs: [{action: hashmod}]}":   "modulus",
		"scrape_configs:\n- {job_name: a, relabel_configs: [{source_label: [a]}]}": "source_label",
		"global: {smtp_auth_password: s3cret}\nreceivers: [{name: a}]":             "has no scrape_configs",
		"- targets: [a]": "line 1",
	} {
		path := filepath.Join(t.TempDir(), "f.yml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Convert([]string{path}, site()); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func convertText(t *testing.T, s Site, dir, text string) Result {
	t.Helper()
	path := filepath.Join(dir, "f.yml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := Convert([]string{path}, s)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestConvert_RulesKeepTheirMonitors(t *testing.T) {
	const group, low, high = "groups: [{name: g, rules: [%s]}]", "{alert: A, expr: a > 1, labels: {severity: warning}}", "{alert: A, expr: a > 2}"
	s, dir := site(), t.TempDir()
	s.Monitors = convertText(t, s, dir, fmt.Sprintf(group, low+","+high)).Monitors
	for name, c := range map[string]struct{ dir, rule, want string }{
		"the first is deleted":      {dir, high, "A-2"},
		"the second is also edited": {dir, "{alert: A, expr: a > 3}", "A-2"},
		"a new one comes first":     {dir, "{alert: A, expr: b}," + low + "," + high, "A-3"},
		"the file has moved":        {t.TempDir(), high, "A-2"},
		"another file of that name": {t.TempDir(), "{alert: A, expr: a > 3}", "A-3"},
	} {
		if m := convertText(t, s, c.dir, fmt.Sprintf(group, c.rule)).Monitors[0]; m.Name != c.want || m.PromQL.Labels != nil || !m.PromQL.Alerting() {
			t.Errorf("%s: %s with %+v", name, m.Name, m.PromQL)
		}
	}
}

func TestConvert_OneNodeForEachInstance(t *testing.T) {
	r := convertText(t, site(), t.TempDir(), `scrape_configs:
- {job_name: a, static_configs: [{targets: ["192.0.2.7:80"], labels: {instance: "192.0.2.1:9100"}}, {targets: ["192.0.2.1:81"], labels: {instance: shop}}]}
- {job_name: b, static_configs: [{targets: ["192.0.2.8:80"], labels: {instance: shop}}]}`)
	if len(r.Nodes) > 0 || len(r.Monitors) != 3 {
		t.Errorf("not all targets belong to web1: %+v", r)
	}
}

func TestConvert_NamesDeletedJob(t *testing.T) {
	const config = "scrape_configs: [{job_name: %s, static_configs: [{targets: ['web1:80']}]}]"
	s, dir := site(), t.TempDir()
	s.Monitors = convertText(t, s, dir, fmt.Sprintf(config, "old")).Monitors
	if notes := fmt.Sprint(convertText(t, s, dir, fmt.Sprintf(config, "new")).Notes); !strings.Contains(notes, "monitor old-web1.80") {
		t.Errorf("got %s", notes)
	}
}

func TestConvert_Watchdog(t *testing.T) {
	path := filepath.Join(t.TempDir(), "all.yml")
	const text = `global: {external_labels: {site: tokyo}}
groups:
- name: g
  rules:
  - {alert: Watchdog, expr: vector(1), annotations: {summary: "{{ $externalLabels.site | toUpper }} {{ $externalLabels.zone }}"}}
  - {alert: Never, expr: vector(1) > 2}
  - {record: one, expr: vector(1)}`
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	r, err := Convert([]string{path}, site())
	if notes := fmt.Sprint(r.Notes); err != nil || strings.Count(notes, "always fires") != 1 || !strings.Contains(notes, "are empty") {
		t.Fatal(notes, err)
	}
	if got := r.Monitors[0].PromQL.Annotations["summary"]; got != `{{ "tokyo" | toUpper }} {{ $externalLabels.zone }}` {
		t.Errorf("got %s", got)
	}
}

func TestConvert_Prometheus3(t *testing.T) {
	convert := func(s Site, setting, expr string) (_ Result, utf8 bool) {
		path := filepath.Join(t.TempDir(), "prometheus.yml")
		text := "scrape_configs: [{job_name: j, static_configs: [{targets: ['web1:80']}], %s}]\ngroups: [{name: g, rules: [{alert: A, expr: %q}]}]"
		if err := os.WriteFile(path, fmt.Appendf(nil, text, setting, expr), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := Convert([]string{path}, s)
		if err != nil {
			t.Fatal(err)
		}
		return r, strings.Contains(r.Monitors[0].Scrape.Headers["Accept"], "allow-utf-8")
	}
	for _, c := range []struct {
		setting, expr string
		utf8, native  bool
	}{
		{"", `{"queue.depth"} > 100`, true, false},
		{"", `sum by ("service.name") (x)`, true, false},
		{"metric_name_validation_scheme: utf8", `up`, true, false},
		{"metric_name_validation_scheme: legacy", `{"a.b"}`, false, false},
		{"", `histogram_quantile(0.9, rate(x_seconds[1m]))`, false, true},
		{"", `histogram_count(x)`, false, true},
		{"", `histogram_quantile(0.9, rate(x_bucket[1m]))`, false, false},
	} {
		s := site()
		r, utf8 := convert(s, c.setting, c.expr)
		if utf8 != c.utf8 || strings.Contains(fmt.Sprint(r.Notes), "native histograms") != c.native {
			t.Errorf("%+v: UTF-8 is %t, with %v", c, utf8, r.Notes)
		}
		s.Monitors = r.Monitors
		for _, expr := range []string{`up`, `{"a.b"}`} {
			if _, again := convert(s, "", expr); again != utf8 {
				t.Errorf("%+v: importing %s renames the series", c, expr)
			}
		}
	}
}
