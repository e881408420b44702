// Package targets turns the addresses of exporters into scrapes, as Prometheus does, and finds
// those addresses in files and in DNS.
package targets

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/relabel"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/credential"
)

// maxLabelBytes limits the labels of a target after each relabelling rule, which can multiply them.
const maxLabelBytes = 64 << 10

// Job is what the targets of one scrape configuration share.
type Job struct {
	// Labels are the defaults, among them job, __scheme__ and __metrics_path__.
	Labels  map[string]string
	Params  url.Values
	Relabel []*relabel.Config
}

// Relabelled returns the final labels of a target, or nil if a rule drops it.
func (j *Job) Relabelled(address string, own map[string]string) (map[string]string, error) {
	b := labels.NewBuilder(labels.FromMap(j.Labels))
	for name, values := range j.Params {
		if len(values) > 0 {
			b.Set(model.ParamLabelPrefix+name, values[0])
		}
	}
	for name, value := range own {
		if value != "" {
			b.Set(name, value)
		}
	}
	b.Set(model.AddressLabel, address)
	for _, rule := range j.Relabel {
		size := 0
		b.Range(func(l labels.Label) { size += len(l.Name) + len(l.Value) })
		if size*max(len(rule.SourceLabels), 1)*(1+strings.Count(rule.Replacement, "$")) > 64*maxLabelBytes || size > maxLabelBytes {
			return nil, fmt.Errorf("its labels exceed %d KiB during relabelling", maxLabelBytes>>10)
		}
		if !relabel.ProcessBuilder(b, rule) {
			return nil, nil
		}
	}
	return b.Labels().Map(), nil
}

// Scrape gives shared settings the URL and labels of a relabelled target.
func (j *Job) Scrape(shared monitoring.Scrape, all map[string]string) (*monitoring.Scrape, error) {
	address := all[model.AddressLabel]
	if address == "" || strings.ContainsAny(address, "/@ ") {
		return nil, errors.New("its address is not HOST or HOST:PORT")
	}
	s, query := shared, url.Values{}
	for name, values := range j.Params {
		query[name] = slices.Clone(values)
	}
	s.Targets, s.Labels = nil, map[string]string{}
	for name, value := range all {
		param, isParam := strings.CutPrefix(name, model.ParamLabelPrefix)
		switch {
		case isParam && len(query[param]) > 0:
			query[param][0] = value
		case isParam:
			query.Set(param, value)
		case strings.HasPrefix(name, "__"):
		case strings.Contains(value, "{{") || HasCredentials(value):
			return nil, fmt.Errorf("label %s contains credentials, or {{, which starts a variable in Futago", name)
		case name != exposition.Job && name != exposition.Instance:
			s.Labels[name] = value
		}
	}
	s.URL = (&url.URL{Scheme: all[model.SchemeLabel], Host: address, Path: all[model.MetricsPathLabel], RawQuery: query.Encode()}).String()
	s.Job, s.Instance = all[exposition.Job], all[exposition.Instance]
	if s.Instance == "" && monitoring.InstanceOf(s.URL) != address {
		s.Instance = address
	}
	return &s, nil
}

// HasCredentials reports whether an address or a label has a password or a token.
func HasCredentials(text string) bool {
	user, _, found := strings.Cut(text, "@")
	return found && strings.Contains(strings.Replace(user, "://", "", 1), ":") && !strings.Contains(user, " ") || credential.In("url", "", text) != nil
}

// NewJob compiles the targets of a monitor's scrape.
func NewJob(monitor string, s *monitoring.Scrape) (*Job, error) {
	t := s.Targets
	path, err := url.Parse(cmp.Or(t.Path, "/metrics"))
	if err != nil {
		return nil, errors.New("targets.path: is not a valid path")
	}
	j := &Job{Params: path.Query(), Labels: map[string]string{
		exposition.Job: cmp.Or(s.Job, monitor), model.SchemeLabel: cmp.Or(t.Scheme, "http"), model.MetricsPathLabel: path.Path,
	}}
	maps.Copy(j.Labels, s.Labels)
	for i, r := range t.Relabel {
		rule, err := compile(r)
		if err != nil {
			return nil, fmt.Errorf("targets.relabel[%d]: %w", i, err)
		}
		j.Relabel = append(j.Relabel, rule)
	}
	return j, nil
}

func compile(r monitoring.Relabel) (_ *relabel.Config, err error) {
	c := relabel.DefaultRelabelConfig
	c.Action, c.Modulus, c.TargetLabel = cmp.Or(relabel.Action(r.Action), c.Action), r.Modulus, r.TargetLabel
	known := []relabel.Action{
		relabel.Replace, relabel.Keep, relabel.Drop, relabel.KeepEqual, relabel.DropEqual, relabel.HashMod,
		relabel.LabelMap, relabel.LabelDrop, relabel.LabelKeep, relabel.Lowercase, relabel.Uppercase,
	}
	if !slices.Contains(known, c.Action) {
		return nil, inputfact.Unlisted("action", r.Action, known)
	}
	for _, name := range r.SourceLabels {
		c.SourceLabels = append(c.SourceLabels, model.LabelName(name))
	}
	c.Separator, c.Replacement = *cmp.Or(r.Separator, &c.Separator), *cmp.Or(r.Replacement, &c.Replacement)
	if r.Regex != nil {
		if c.Regex, err = relabel.NewRegexp(string(*r.Regex)); err != nil {
			return nil, err
		}
	}
	return &c, c.Validate(model.UTF8Validation)
}

// Declared returns a rule of Prometheus as a monitor has it.
func Declared(c *relabel.Config) monitoring.Relabel {
	defaults := relabel.DefaultRelabelConfig
	r := monitoring.Relabel{Modulus: c.Modulus, TargetLabel: c.TargetLabel}
	if c.Action != defaults.Action {
		r.Action = string(c.Action)
	}
	for _, name := range c.SourceLabels {
		r.SourceLabels = append(r.SourceLabels, string(name))
	}
	if c.Separator != defaults.Separator {
		r.Separator = &c.Separator
	}
	if c.Replacement != defaults.Replacement {
		r.Replacement = &c.Replacement
	}
	if c.Regex.String() != defaults.Regex.String() {
		r.Regex = new(monitoring.Pattern(c.Regex.String()))
	}
	return r
}
