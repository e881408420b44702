// Package prometheus converts Prometheus's scrape configurations and rule files into nodes and
// monitors, and reports what it left out or approximated.
package prometheus

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/importer"
	_ "github.com/futago/futago/internal/site/kinds" // completes the validation of monitors
)

// The effects of a [Note].
const (
	LeftOut      = importer.LeftOut
	Approximated = importer.Approximated
)

// Note names something that does not work as it did in Prometheus. It contains no secret.
type Note = importer.Note

// Site is what the cluster already has.
type Site struct {
	Nodes    *node.Index
	Monitors []monitoring.Monitor
}

// Result has the nodes that are missing, and all monitors of the files, with secrets in plain text.
type Result struct {
	Nodes    []futago.Node
	Monitors []monitoring.Monitor
	Notes    []Note
}

type converter struct {
	Result
	site    Site
	global  global
	read    map[string]bool // absolute paths
	earlier earlier
	// instances has the node of each value of the label instance.
	instances map[string]futago.Node
	names     map[string]bool // of all monitors
	added     map[futago.FacilityID]bool
	sources   []source // that were read
	usesUTF8  bool     // a rule has a name that needs quotes
}

// Convert reads configuration and rule files, and the files that they name. It fails if one of
// them is malformed.
func Convert(paths []string, site Site) (Result, error) {
	c := &converter{
		site: site, read: map[string]bool{}, earlier: earlierOf(site.Monitors), instances: map[string]futago.Node{},
		names: map[string]bool{monitoring.AgentConnection: true}, added: map[futago.FacilityID]bool{},
	}
	for _, m := range site.Monitors {
		c.names[m.Name] = true
	}
	for _, rules := range []bool{false, true} { // a configuration gives its rule files their interval
		for _, path := range paths {
			docs, err := readDocuments[document](path)
			if err == nil && (rules || slices.ContainsFunc(docs, func(d document) bool { return d.Global != nil })) {
				err = c.file(path, filepath.Dir(path))
			}
			if err != nil {
				return Result{}, err
			}
		}
	}
	c.chooseNames()
	for _, name := range c.earlier.unclaimed(c.sources) {
		c.note(Approximated, "monitor "+name, "an earlier import created it and this one did not; it runs until you remove it")
	}
	return c.Result, nil
}

func (c *converter) note(effect, where, format string, args ...any) {
	if n := (Note{Effect: effect, Where: where, Text: fmt.Sprintf(format, args...)}); !slices.Contains(c.Notes, n) {
		c.Notes = append(c.Notes, n)
	}
}

// advice says what replaces a setting.
var advice = map[string]string{
	"alerting":        "Futago sends notifications itself; see futago import alertmanager",
	"remote_write":    "create a destination instead",
	"external_labels": "alerts get them; for series, set them as the labels of a destination",
	"storage":         "see the retention policy",
	"server_name":     "the certificate must be valid for the target's address",
}

// leaveOut names settings without their values, which may be secrets.
func (c *converter) leaveOut(where string, settings unknown) {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		hint := cmp.Or(advice[name], "it is not supported")
		if strings.HasSuffix(name, "_sd_configs") {
			hint = "its targets are not scraped; keep a Prometheus agent with remote write for them"
		}
		if v := settings[name]; v.Tag != "!!null" || strings.ContainsAny(name, ": ") {
			c.note(LeftOut, where, "%s: %s", settingName(name), hint)
		}
	}
}

// settingName cuts off a value that a missing space, as in password:secret, has made part of the name.
func settingName(key string) string {
	if i := strings.IndexAny(key, ":= "); i >= 0 {
		return key[:i] + "…"
	}
	return monitoring.Clip(key, 60)
}

// file converts a file once. The paths in it start from dir.
func (c *converter) file(path, dir string) error {
	absolute, err := filepath.Abs(path)
	if err != nil || c.read[absolute] {
		return err
	}
	c.read[absolute], c.sources = true, append(c.sources, jobsOf(path))
	docs, err := readDocuments[document](path)
	if err == nil && len(docs) == 0 {
		c.note(LeftOut, path, "the file is empty")
	}
	for i := 0; err == nil && i < len(docs); i++ {
		err = c.document(path, dir, &docs[i])
	}
	return err
}

func (c *converter) document(path, dir string, d *document) error {
	if d.Kind == "PrometheusRule" {
		spec := d.Other["spec"]
		*d = (document{})
		if spec.Decode(d) != nil {
			return futago.Errorf(futago.CodeInvalid, "%s: spec is not a valid list of rule groups", path)
		}
	}
	if len(d.Other) > 0 && d.Global == nil && d.Groups == nil && len(d.ScrapeConfigs)+len(d.ScrapeConfigFiles)+len(d.RuleFiles) == 0 || d.Other["receivers"].Kind != 0 {
		return futago.Errorf(futago.CodeInvalid, "%s has no scrape_configs, rule_files or groups", path).WithAction("name prometheus.yml or a rule file")
	}
	c.leaveOut(path, d.Other)
	if d.Global != nil {
		c.global = *d.Global
		c.leaveOut(path+", global", d.Global.Other)
	}
	for i := range d.ScrapeConfigs {
		if err := c.job(path, dir, &d.ScrapeConfigs[i]); err != nil {
			return err
		}
	}
	if d.Groups != nil {
		c.ruleGroups(path, d.Groups)
	}
	for _, named := range c.glob(path, dir, slices.Concat(d.ScrapeConfigFiles, d.RuleFiles)) {
		if err := c.file(named, dir); err != nil {
			return err
		}
	}
	return nil
}

func (c *converter) glob(where, dir string, patterns []string) (paths []string) {
	literal := strings.NewReplacer("*", "[*]", "?", "[?]", "[", "[[]").Replace(dir)
	for _, pattern := range patterns {
		found, _ := filepath.Glob(beside(literal, pattern)) // a malformed pattern matches nothing
		if len(found) == 0 {
			c.note(LeftOut, where, "no file matches %s", beside(dir, pattern))
		}
		paths = append(paths, found...)
	}
	return paths
}

// add validates a monitor and names it. Of one from an earlier import, it replaces only what
// comes from the files. It returns the name, or "" if the monitor is left out.
func (c *converter) add(where, name string, m monitoring.Monitor, old *monitoring.Monitor) string {
	if old != nil {
		old.On, old.Every, old.Timeout, old.Check, old.Runbook = m.On, m.Every, m.Timeout, m.Check, cmp.Or(m.Runbook, old.Runbook)
		old.Description = m.Description
		m = *old
	}
	for n := 1; m.Name == ""; n++ {
		m.Name = identifier(name)
		if n > 1 {
			m.Name = identifier(fmt.Sprintf("%s-%d", name, n))
		}
		if c.names[m.Name] {
			m.Name = ""
		}
	}
	if err := cmp.Or(monitoring.Monitors.Validate(&m), monitoring.Monitors.CheckFaults(nil, new(m.Directed()))); err != nil {
		c.note(LeftOut, where, "%v", err)
		if old != nil {
			c.note(Approximated, "monitor "+old.Name, "it keeps running as an earlier import created it")
		}
		return ""
	}
	c.names[m.Name], c.Monitors = true, append(c.Monitors, m)
	return m.Name
}

// identifier returns a valid name of a node or monitor.
func identifier(text string) string {
	id := strings.TrimLeft(strings.Map(func(r rune) rune {
		switch {
		case r == ':':
			return '.'
		case futago.FacilityID("a" + string(r)).Valid():
			return r
		}
		return '-'
	}, text), "._@-")
	if !futago.FacilityID(id).Valid() {
		sum := sha256.Sum256([]byte(text))
		id = fmt.Sprintf("%.54s-%x", cmp.Or(id, "imported"), sum[:4])
	}
	return id
}

// addNode keeps a node that the site lacks.
func (c *converter) addNode(n futago.Node) {
	if _, exists := c.site.Nodes.Node(n.ID); !exists && !c.added[n.ID] {
		c.added[n.ID], c.Nodes = true, append(c.Nodes, n)
	}
}
