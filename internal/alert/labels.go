package alert

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/credential"
)

// The labels that Futago gives an alert which has none from Prometheus.
const (
	LabelName     = "alertname"
	LabelNode     = "node"
	LabelSeverity = "severity"
)

// MaxLabelBytes limits the labels and annotations of an alert, so that a full batch fits into one log entry.
const MaxLabelBytes = 4096

// boundLabels returns the labels that fit into MaxLabelBytes. The short ones, which routes select
// by, are taken first. As in Prometheus, an empty value is no label.
func boundLabels(labels map[string]string) map[string]string {
	return boundPairs(labels, MaxLabelBytes)
}

// boundAnnotations returns the annotations that fit into MaxLabelBytes beside the labels.
func boundAnnotations(annotations, labels map[string]string) map[string]string {
	free := MaxLabelBytes
	for name, value := range labels {
		free -= textSize(name) + textSize(value) + pairBytes
	}
	return boundPairs(annotations, free)
}

const pairBytes = len(`"":"",`)

func boundPairs(labels map[string]string, free int) map[string]string {
	if labels == nil {
		return nil
	}
	names := slices.SortedFunc(maps.Keys(labels), func(a, b string) int {
		return cmp.Or(len(a)+len(labels[a])-len(b)-len(labels[b]), strings.Compare(a, b))
	})
	kept := make(map[string]string, len(labels))
	for _, name := range names {
		if labels[name] == "" {
			continue
		}
		free -= textSize(name) + pairBytes
		if free <= 0 {
			break
		}
		value := clip(labels[name], free)
		if len(value) < len(labels[name]) {
			value = strings.Clone(value) // or it would keep the whole text in memory
		}
		kept[strings.ToValidUTF8(name, "\uFFFD")] = value
		free -= textSize(value)
	}
	return kept
}

func textSize(s string) (size int) {
	for _, r := range s {
		size += jsonSize(r)
	}
	return size
}

// nodeLabels returns the labels of an alert that has none of its own: its name, node and priority,
// its node's variables, and more.
func nodeLabels(nodes *node.Index, s Subject, p Priority, more map[string]string) map[string]string {
	labels := variableLabels(nodes, s.Node)
	maps.Copy(labels, more)
	labels[LabelName], labels[LabelNode], labels[LabelSeverity] = s.Name, s.Node, string(p)
	return boundLabels(labels)
}

// variableLabels returns a node's variables. Labels leave the site in messages, so credentials are left out.
func variableLabels(nodes *node.Index, id string) map[string]string {
	labels := map[string]string{}
	node, _ := nodes.Node(futago.FacilityID(id))
	for name, value := range node.Variables {
		secret := futago.IsCredentialName(name) || len(credential.In("url", name, value))+len(credential.In("env", name, value)) > 0
		if !secret {
			labels[name] = value
		}
	}
	return labels
}

// moreLabels returns [Notice.MoreLabels] for a channel. The first notice to an Alertmanager fixes what all of them get.
func (s *State) moreLabels(a *Alert, channel string) map[string]string {
	if a.Labels != nil {
		return nil
	}
	more := a.scrapeLabels(s.policy.Nodes)
	if !s.traits[channel].Renew {
		return boundPairs(more, MaxLabelBytes)
	}
	forwarded := slices.ContainsFunc(a.Notified, func(n Notified) bool { return s.traits[n.Channel].Renew })
	if !forwarded && a.Forwarded == nil {
		labels := variableLabels(s.policy.Nodes, a.Node)
		maps.Copy(labels, more)
		if len(labels) > 0 {
			a.Forwarded = boundPairs(labels, MaxLabelBytes/2)
		}
	}
	return a.Forwarded
}

// HideLabels removes all that may repeat a node's variables.
func (a *Alert) HideLabels() {
	a.Labels, a.Forwarded = nil, nil
	if a.Scrape != nil {
		a.Scrape = &Scrape{MonitorNode: a.Scrape.MonitorNode}
	}
}

// AllLabels returns the alert's labels from Prometheus, or else those that its node gives it.
// Callers must not change them.
func (a *Alert) AllLabels(nodes *node.Index) map[string]string {
	if a.Labels != nil {
		return a.Labels
	}
	return nodeLabels(nodes, a.Subject, a.LastProblem().Priority, withConcern(a.scrapeLabels(nodes), a.identity(a.Beside)))
}

// AllLabels is [Alert.AllLabels] for a notice. An end has the severity that its channel last heard.
func (n Notice) AllLabels(nodes *node.Index) map[string]string {
	switch {
	case n.Labels != nil:
		return n.Labels
	case n.Priority.Closes():
		return nodeLabels(nodes, n.Subject, n.Previous, withConcern(n.MoreLabels, n.Identity()))
	}
	return nodeLabels(nodes, n.Subject, n.Priority, withConcern(n.MoreLabels, n.Identity()))
}

// labelsOf is [Alert.AllLabels]. Many selectors ask for the same alert in a row, so it keeps the last answer.
func (p *policy) labelsOf(a *Alert) map[string]string {
	if a.Labels != nil {
		return a.Labels
	}
	last, priority := &p.lastLabels, a.LastProblem().Priority
	identity := a.identity(a.Beside)
	if last.labels == nil || last.subject != identity || last.priority != priority || last.scrape != a.Scrape {
		*last = derivedLabels{identity, priority, a.Scrape, a.AllLabels(p.Nodes)}
		p.work += 8 * int64(len(last.labels))
	}
	return last.labels
}

type derivedLabels struct {
	subject  Subject
	priority Priority
	scrape   *Scrape
	labels   map[string]string
}

// LabelPair writes a label as the key of an alert has it.
func LabelPair(name, value string) string {
	if strings.ContainsAny(value, `,"`) {
		value = strconv.Quote(value)
	}
	return name + "=" + value
}

// uncutKey returns the key with the labels that its hash has replaced, or "" if it has lost none.
func (a *Alert) uncutKey() string {
	const hashLength = len("~0123456789abcdef")
	end := len(a.Key) - hashLength
	if a.Labels == nil || end < 0 || a.Key[end] != '~' {
		return ""
	}
	whole := a.Key[:strings.LastIndexByte(a.Key[:end], ',')+1]
	var lost []string
	for _, name := range slices.Sorted(maps.Keys(a.Labels)) {
		pair := LabelPair(name, a.Labels[name])
		if name != LabelName && !strings.Contains(","+whole, ","+pair+",") {
			lost = append(lost, pair)
		}
	}
	return whole + strings.Join(lost, ",")
}

// shownWith returns the subject as people read it. A key has only one node, which is Futago's, so it
// calls a series' own node exported_node. People know that label as node. A relayed host is part of the key.
func (s Subject) shownWith(labels map[string]string) Subject {
	if s.Host != "" {
		s.Key, s.Host = strings.TrimPrefix(s.Key+", "+LabelPair("host", s.Host), ", "), ""
		return s
	}
	const exported = "exported_"
	own := labels[LabelNode]
	rest, found := strings.CutPrefix(s.Key, LabelPair(LabelNode, s.Node)+",")
	if !found || own == "" || own == s.Node {
		return s
	}
	alias := exported + LabelNode
	for labels[alias] != "" {
		alias = exported + alias
	}
	before, after, found := strings.Cut(","+rest, ","+alias+"=")
	if found {
		s.Key = (before + "," + LabelNode + "=" + after)[1:]
	}
	return s
}

// Shown returns the subject for people. Its key is not the one that routes and paging services use.
func (a *Alert) Shown() Subject { return a.shownWith(a.Labels) }

// Shown is [Alert.Shown] for a notice.
func (n Notice) Shown() Subject { return n.shownWith(n.Labels) }

// Title names the alert for people.
func (a *Alert) Title() string { return titleWithUnit(a.Shown(), a.Unit) }

// Title names the notice's alert for people.
func (n Notice) Title() string { return titleWithUnit(n.Shown(), n.Unit) }
