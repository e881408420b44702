package prometheus

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/text/lazy"
)

// rulesNode is where rules run. It has the alerts of series that belong to no node.
const rulesNode futago.FacilityID = "prometheus-rules"

// interval returns the first one that is set, within a monitor's limits.
func (c *converter) interval(where string, choices ...model.Duration) futago.Duration {
	given := cmp.Or(time.Duration(cmp.Or(choices...)), time.Minute)
	d := min(max(given, time.Second), 24*time.Hour)
	if d != given {
		c.note(Approximated, where, "the interval is %s instead of %s", d, given)
	}
	return futago.Duration(d)
}

// convertedRule is a rule as a monitor without a name, and the monitor that it replaces.
type convertedRule struct {
	monitoring.Monitor
	where, name string
	old         *monitoring.Monitor
}

func (c *converter) ruleGroups(path string, groups []ruleGroup) {
	absolute, _ := filepath.Abs(path) // it succeeded when the file was read
	file := source{filepath.Base(path) + ", group ", inFolder + filepath.Dir(absolute)}
	c.sources = append(c.sources, file)
	var rules []*convertedRule
	for _, g := range groups {
		where := path + ", group " + g.Name
		c.leaveOut(where, g.Other)
		every := c.interval(where, g.Interval, c.global.EvaluationInterval)
		var recorded []string
		for i, r := range g.Rules {
			name := cmp.Or(r.Alert, r.Record, fmt.Sprint(i+1))
			at := where + ", rule " + name
			check := c.rule(at, &r, g.Labels, recorded)
			if check == nil {
				continue
			}
			m := monitoring.Monitor{On: rulesNode, Every: every, AllowEmpty: true, PromQL: check}
			if link := check.Annotations["runbook_url"]; !strings.Contains(link, "{{") && len(link) <= alert.MaxRunbook && len(check.Annotations) > 1 {
				m.Runbook = link
				delete(check.Annotations, "runbook_url")
			}
			m.Description = file.describe(g.Name + ", rule " + name)
			rules, recorded = append(rules, &convertedRule{Monitor: m, where: at, name: name}), append(recorded, r.Record)
		}
	}
	c.findEarlier(rules)
	for _, r := range rules {
		given := c.add(r.where, r.name, r.Monitor, r.old)
		if given == "" {
			continue
		} else if r.PromQL.Record == "" && given != r.name {
			c.note(Approximated, r.where, "its monitor and alerts are named %s, because the name is taken or not valid", given)
		}
		if r.PromQL.Record == "" {
			r.PromQL.DefaultLabels = c.defaultLabels(r.name, given)
		}
		c.addNode(futago.Node{ID: rulesNode, Platform: futago.PlatformOther, Description: "Runs the rules that were imported from Prometheus."})
	}
}

// defaultLabels returns what Prometheus adds to an alert: the external labels, and its rule's name if the monitor has another.
func (c *converter) defaultLabels(name, monitor string) map[string]string {
	var labels map[string]string
	node := c.global.Other["external_labels"]
	if node.IsZero() || node.Decode(&labels) != nil || labels == nil {
		labels = map[string]string{}
	}
	maps.DeleteFunc(labels, func(_, value string) bool { return strings.Contains(value, "$") }) // filled in from Prometheus's environment
	if name != monitor {
		labels[alert.LabelName] = name
	}
	if len(labels) == 0 {
		return nil
	}
	return labels
}

// findEarlier pairs the rules of one name with the most similar monitors first. A monitor from
// another folder counts only if it is the same rule, whose file has moved.
func (c *converter) findEarlier(rules []*convertedRule) {
	type same struct{ folder, query, labels bool }
	for _, need := range []same{{true, true, true}, {true, false, true}, {true, true, false}, {true, false, false}, {false, true, true}} {
		for _, r := range rules {
			if r.old != nil {
				continue
			}
			r.old = c.earlier.claim(r.Description, func(m monitoring.Monitor) bool {
				return m.PromQL != nil && need == same{m.Description == r.Description, m.PromQL.Query == r.PromQL.Query, maps.Equal(m.PromQL.Labels, r.PromQL.Labels)}
			})
		}
	}
}

// rule returns nil for a rule that is left out. recorded are the metrics of the group's earlier rules.
func (c *converter) rule(where string, r *rule, groupLabels map[string]string, recorded []string) *monitoring.PromQL {
	if len(r.Other) > 0 { // a mistyped "for" would make it fire at once
		c.note(LeftOut, where, "the whole rule, because it has the unknown field %s", settingName(slices.Min(slices.Collect(maps.Keys(r.Other)))))
		return nil
	} else if (r.Alert == "") == (r.Record == "") {
		c.note(LeftOut, where, "it needs exactly one of alert and record")
		return nil
	}
	query, ok := c.query(where, r.Expr, recorded)
	if !ok {
		return nil
	}
	p := &monitoring.PromQL{
		Query: query, AllNodes: true, OwnLabels: true, Record: r.Record, For: futago.Duration(r.For), KeepFiringFor: futago.Duration(r.KeepFiringFor),
		Labels: map[string]string{}, Annotations: r.Annotations,
	}
	maps.Copy(p.Labels, groupLabels)
	maps.Copy(p.Labels, r.Labels)
	if r.Alert != "" {
		c.templates(where, "label", p.Labels)
		c.templates(where, "annotation", p.Annotations)
		c.severity(where, p)
		if constant.MatchString(query) {
			c.note(Approximated, where, "it always fires, so its alert stays open; disable its monitor, or route it to a heartbeat service")
		}
	}
	if len(p.Labels) == 0 {
		p.Labels = nil
	}
	if len(p.Annotations) == 0 {
		p.Annotations = nil
	}
	return p
}

func (c *converter) query(where, expr string, recorded []string) (query string, ok bool) {
	query = strings.TrimSpace(expr)
	metrics, _, err := timeseries.Reads(query)
	switch {
	case err != nil:
		c.note(LeftOut, where, "expr: %v", err)
		return "", false
	case slices.Contains(metrics, "ALERTS") || slices.Contains(metrics, "ALERTS_FOR_STATE"):
		c.note(LeftOut, where, "it reads the series ALERTS, which Futago does not store")
		return "", false
	}
	if i := slices.IndexFunc(metrics, func(name string) bool { return name != "" && slices.Contains(recorded, name) }); i >= 0 {
		c.note(Approximated, where, "rules run independently, so it may read %s one interval late", metrics[i])
	}
	c.noteNeeds(where, query)
	return query, true
}

var (
	constant      = lazy.MustCompile(`^[(\s]*(vector)?[(\s]*[0-9.]+[)\s]*$`)
	action        = lazy.MustCompile(`(?s)\{\{.*?\}\}`)
	externalLabel = lazy.MustCompile(`(\$e|\$?\.E)xternalLabels\.\w+`)
	external      = lazy.MustCompile(`[$.][eE]xternal(Labels|URL)`)
)

// withExternalLabels writes the values of the configuration's external labels into a template.
func (c *converter) withExternalLabels(text string) string {
	var labels map[string]string
	if node := c.global.Other["external_labels"]; node.Decode(&labels) != nil {
		return text
	}
	return action().ReplaceAllStringFunc(text, func(code string) string {
		return externalLabel().ReplaceAllStringFunc(code, func(field string) string {
			// Prometheus may fill in a value with $ from its environment.
			if value, ok := labels[field[strings.LastIndexByte(field, '.')+1:]]; ok && !strings.Contains(value, "$") {
				return strconv.Quote(value)
			}
			return field
		})
	})
}

// templates removes those that cannot be expanded.
func (c *converter) templates(where, kind string, texts map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		texts[name] = c.withExternalLabels(texts[name])
		if _, err := promalert.ParseTemplate(texts[name]); err != nil {
			c.note(LeftOut, where, "%s %s: %v", kind, name, err)
			delete(texts, name)
		} else if external.MatchString(texts[name]) {
			c.note(Approximated, where, "%s %s: $externalLabels and $externalURL are empty", kind, name)
		}
	}
}

func (c *converter) severity(where string, p *monitoring.PromQL) {
	switch s := p.Labels["severity"]; {
	case !p.Alerting():
		p.Annotations = map[string]string{"summary": "the query matches with the value {{ $value }}"} // without any field of a rule, its alerts would not go to their nodes
	case s == "" || s == string(alert.Critical) || s == string(alert.Warning) || strings.Contains(s, "{{"):
	case promalert.IsWarning(s):
		c.note(Approximated, where, "severity %s has the priority warning", s)
	default:
		c.note(Approximated, where, "severity %s has the priority critical", s)
	}
}
