package hinemos

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// maxLookup limits the bytes of a table in a template.
const maxLookup = 12 << 10

var templateFields = map[string]string{
	"FACILITY_ID": ".Alert.Node", "FACILITY_NAME": "line (or .Alert.NodeName .Alert.Node)", "SCOPE": "line (or .Alert.NodeName .Alert.Node)",
	"IP_ADDRESS": ".Alert.Address", "MONITOR_ID": ".Alert.BaseName", "MONITOR_DETAIL_ID": ".Alert.Key", "MESSAGE": ".Alert.Message",
	"ORG_MESSAGE": "or .Alert.Detail .Alert.Message", "GENERATION_DATE": "(local .Alert.At).Format `2006/01/02 15:04:05`",
}

// literal returns a template that prints text on one line.
func literal(text string) string {
	return "{{" + strconv.Quote(strings.NewReplacer("\r", "", "\n", " ").Replace(text)) + "}}"
}

// reportDifference notes a variable whose value is not the one that Hinemos gives it.
func (n *notification) reportDifference(name string) {
	jobs := slices.ContainsFunc(n.subscriptions[n.id], func(s subscription) bool { return s.jobAlert != "" })
	switch name {
	case "APPLICATION", "MONITOR_ID":
		if jobs {
			n.approximate("for a job, #[%s] is the alert's name", name)
		}
	case "FACILITY_ID", "FACILITY_NAME", "SCOPE", "IP_ADDRESS", "IP_ADDRESS_V4", "NODE_NAME":
		if jobs {
			n.approximate("for a job, #[FACILITY_ID] and the other variables of a node are empty")
		}
	case "MONITOR_DETAIL_ID":
		n.approximate("#[MONITOR_DETAIL_ID] is the alert's key, such as a device or a job unit, and never a pattern")
	}
}

// field returns the template for a variable of a notification, or "" if there is none.
func (n *notification) field(name string) string {
	name, _, _ = strings.Cut(name, ":")
	n.reportDifference(name)
	switch name {
	case "NOTIFY_ID":
		return literal(n.id)
	case "NOTIFY_DESCRIPTION":
		return literal(n.item.word("description"))
	case "PRIORITY", "PRIORITY_JP":
		return n.priority() + "{{word $p}}"
	case "PRIORITY_EN":
		return n.priority() + "{{$p}}"
	case "PRIORITY_NUM":
		return n.priority() + "{{if eq $p `critical`}}0{{else if eq $p `warning`}}2{{else if eq $p `info`}}3{{else}}1{{end}}"
	case "APPLICATION":
		return n.byMonitor(name, "{{.Alert.BaseName}}", func(m *monitor) string { return m.head.word("application") })
	case "PLUGIN_ID":
		return n.byMonitor(name, "{{if .Alert.Unit}}JOB{{end}}", func(m *monitor) string {
			kind := m.head.word("monitorTypeId")
			if kind == "" {
				n.approximate("#[PLUGIN_ID] is empty for monitors without monitorTypeId")
			}
			return kind
		})
	case "MONITOR_DESCRIPTION":
		return n.byMonitor(name, "{{line .Alert.Description}}", func(m *monitor) string { return m.out.Description })
	case "NODE_NAME":
		return n.byNode(name, "{{.Alert.Node}}", func(node *futago.Node) string {
			if len(node.HostNames) == 0 || node.HostNames[0] == string(node.ID) {
				return ""
			}
			return node.HostNames[0]
		})
	case "IP_ADDRESS_V4":
		n.approximate("#[IP_ADDRESS_V4] is replaced by #[IP_ADDRESS]")
		name = "IP_ADDRESS"
	}
	if field := templateFields[name]; field != "" {
		return "{{" + field + "}}"
	}
	return ""
}

// priority returns a template that sets $p to the priority that Hinemos gives the alert.
// If the jobs of a unit disagree, the alert keeps its own.
func (n *notification) priority() string {
	wanted, keys := map[string][]alert.Priority{}, map[string][]string{}
	for _, s := range n.subscriptions[n.id] {
		if s.jobAlert != "" {
			key := fmt.Sprintf("%s %s %s", s.jobAlert, s.name, s.priority)
			wanted[key] = append(wanted[key], s.as)
		}
	}
	for key, list := range wanted {
		if list = distinct(list); len(list) == 1 && !strings.HasSuffix(key, " "+string(list[0])) {
			set := "{{$p = `" + string(list[0]) + "`}}"
			keys[set] = append(keys[set], key)
		}
	}
	const selector = "(print .Alert.Name ` ` (or (and (eq .Alert.Priority `info`) .Alert.Key) .Alert.Unit) ` ` .Alert.Priority)"
	return "{{$p := .Alert.Priority}}{{if eq $p `ok`}}{{$p = `info`}}{{end}}" + n.lookup("PRIORITY", selector, keys, "")
}

func (n *notification) byMonitor(name, otherwise string, value func(*monitor) string) string {
	keys := map[string][]string{}
	for _, m := range n.subscribers[n.id] {
		text := literal(value(m))
		keys[text] = append(keys[text], m.out.Name, strings.TrimSuffix(stem(m.id), "@"))
	}
	return n.lookup(name, ".Alert.BaseName", keys, otherwise)
}

func (n *notification) byNode(name, otherwise string, value func(*futago.Node) string) string {
	keys := map[string][]string{}
	for i := range n.Repository.Nodes {
		if node := &n.Repository.Nodes[i]; value(node) != "" {
			text := literal(value(node))
			keys[text] = append(keys[text], string(node.ID))
		}
	}
	return n.lookup(name, ".Alert.Node", keys, otherwise)
}

// lookup returns a template that chooses among the templates in keys by the value of selector.
func (n *notification) lookup(name, selector string, keys map[string][]string, otherwise string) string {
	var branches []string
	for _, text := range sortedKeys(keys) {
		slices.Sort(keys[text])
		quoted := fmt.Sprintf("%q", slices.Compact(keys[text]))
		branches = append(branches, "if eq "+selector+" "+quoted[1:len(quoted)-1]+"}}"+text)
	}
	table := strings.Join(branches, "{{else ")
	if len(table) > maxLookup {
		n.approximate("#[%s] has too many values for a template, so it is replaced by %s", name, cmp.Or(otherwise, "the alert's own"))
	} else if table != "" {
		return "{{" + table + "{{else}}" + otherwise + "{{end}}"
	}
	return otherwise
}
