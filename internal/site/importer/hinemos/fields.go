package hinemos

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// maxLookup limits the bytes of a table in a template, and maxLookups those of all in a channel.
const (
	maxLookup  = 12 << 10
	maxLookups = 4 * maxLookup
)

var templateFields = map[string]string{
	"MONITOR_ID": "line (or .Alert.Session .Alert.BaseName)", "MESSAGE": ".Alert.Message",
	"ORG_MESSAGE": "or .Alert.Detail .Alert.Message", "GENERATION_DATE": "(local .Alert.At).Format `2006/01/02 15:04:05`",
}

// literal returns a template that prints text on one line.
func literal(text string) string {
	return "{{" + strconv.Quote(strings.NewReplacer("\r", "", "\n", " ").Replace(text)) + "}}"
}

// field returns the template for a variable of a notification, or "" if there is none.
func (n *notification) field(name string) string {
	name, argument, _ := strings.Cut(name, ":")
	switch name {
	case "JOB_MESSAGE":
		node, _, _ := strings.Cut(argument, ":")
		return n.jobMessage(string(placeID(node)))
	case "NOTIFY_ID":
		return literal(n.id)
	case "NOTIFY_DESCRIPTION":
		return literal(n.item.word("description"))
	case "PRIORITY", "PRIORITY_JP", "PRIORITY_EN":
		const words = "{{if eq $p `critical`}}%s{{else if eq $p `warning`}}%s{{else if eq $p `info`}}%s{{else if eq $p `unknown`}}%s{{else}}{{word $p}}{{end}}"
		if name == "PRIORITY_JP" || name == "PRIORITY" && n.japanese(name) {
			return n.priority() + fmt.Sprintf(words, "危険", "警告", "情報", "不明")
		}
		return n.priority() + fmt.Sprintf(words, "Critical", "Warning", "Info", "Unknown")
	case "MONITOR_DETAIL_ID":
		return n.detailID(name)
	case "PRIORITY_NUM":
		return n.priority() + "{{if eq $p `critical`}}0{{else if eq $p `warning`}}2{{else if eq $p `info`}}3{{else}}1{{end}}"
	case "APPLICATION", "PLUGIN_NAME":
		jobs := "Job Management"
		if slices.ContainsFunc(n.subscriptions[n.id], func(s subscription) bool { return s.jobAlert != "" }) && n.japanese(name) {
			jobs = "ジョブ管理"
		}
		if name == "PLUGIN_NAME" {
			return n.byMonitor(name, "{{if .Alert.Unit}}"+jobs+"{{end}}", func(m *monitor) string {
				n.approximate("for a monitor, #[PLUGIN_NAME] is replaced by #[PLUGIN_ID]")
				return m.head.word("monitorTypeId")
			})
		}
		return n.byMonitor(name, "{{if .Alert.Unit}}"+jobs+"{{else}}{{.Alert.BaseName}}{{end}}", func(m *monitor) string { return m.head.word("application") })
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
	}
	if field := templateFields[name]; field != "" {
		return "{{" + field + "}}"
	}
	return n.nodeField(name)
}

// jobMessage is the output of a job that may have run on a node.
func (n *notification) jobMessage(node string) string {
	n.approximate("#[JOB_MESSAGE] has the last output of a failed job on its worst node, and is empty otherwise")
	output, keys := "{{.Alert.Detail}}", map[string][]string{}
	if n.item.number("notifyType", 0) == byCommand {
		output = "{{line .Alert.Detail}}"
	}
	// The key is UNIT/JOB, and the detail starts with "JOB on NODE,".
	ifThere := "{{$on := print .Alert.Key " + strconv.Quote(" on "+node+",") + "}}" +
		"{{if eq $on (printf `%.*s` (len $on) (print .Alert.Unit `/` .Alert.Detail))}}" + output + "{{end}}"
	for _, s := range n.subscriptions[n.id] {
		switch _, single := n.index.Node(futago.FacilityID(s.target)); {
		case s.jobAlert != jobResult || s.target == "":
		case s.target == node:
			keys[output] = append(keys[output], s.name)
		case !single:
			keys[ifThere] = append(keys[ifThere], s.name)
		}
	}
	return n.lookup("JOB_MESSAGE", "(and .Alert.Unit .Alert.Key)", keys, literal(""))
}

// nodeField is field for the variables of a node.
func (n *notification) nodeField(name string) string {
	switch name {
	case "FACILITY_ID":
		return n.byJob(name, "{{line .Alert.Node}}", func(node *futago.Node) string { return string(node.ID) })
	case "FACILITY_NAME", "SCOPE":
		return n.byJob(name, "{{line (or .Alert.NodeName .Alert.Node)}}", func(node *futago.Node) string { return cmp.Or(node.Name, string(node.ID)) })
	case "IP_ADDRESS_V4":
		n.approximate("#[IP_ADDRESS_V4] is replaced by #[IP_ADDRESS]")
		fallthrough
	case "IP_ADDRESS":
		return n.byJob(name, "{{line .Alert.Address}}", monitoring.Address)
	case "NODE_NAME":
		other := func(node *futago.Node) string {
			if len(node.HostNames) == 0 || node.HostNames[0] == string(node.ID) {
				return ""
			}
			return node.HostNames[0]
		}
		return n.byJob(name, n.byNode(name, "{{line .Alert.Node}}", other), func(node *futago.Node) string { return cmp.Or(other(node), string(node.ID)) })
	}
	if !n.nodeVariables[nodeVariableName(name)] {
		return ""
	}
	value := func(node *futago.Node) string { return node.Variables[nodeVariableName(name)] }
	return n.byJob(name, n.byNode(name, literal("#["+name+"]"), value), value)
}

// byJob adds the values for jobs, whose alerts have no node. A net has none in Hinemos either.
func (n *notification) byJob(name, otherwise string, value func(*futago.Node) string) string {
	keys := map[string][]string{}
	for _, s := range n.subscriptions[n.id] {
		text := ""
		switch node, found := n.index.Node(futago.FacilityID(s.target)); {
		case s.target == "":
		case strings.Contains(s.target, "{{"):
			n.approximate("the variables of a node have no value if a variable chooses the job's node")
		case found:
			text = value(&node)
		case name == "FACILITY_ID":
			text = s.target
		default:
			n.approximate("#[%s] has no value for a job that runs on a scope", name)
		}
		if text != "" {
			keys[literal(text)] = append(keys[literal(text)], s.name)
		}
	}
	return n.lookup(name, "(and .Alert.Unit .Alert.Key)", keys, otherwise)
}

// detailID is the pattern that matched a log line, and empty for a job.
func (n *notification) detailID(name string) string {
	keys := map[string][]string{}
	for _, m := range n.subscribers[n.id] {
		exact := false
		for i := range m.rules {
			if pattern, found := n.rulePatterns[m.rules[i].Name]; found {
				keys[literal(pattern)], exact = append(keys[literal(pattern)], m.rules[i].Name), true
			}
		}
		if !exact {
			n.approximate("for a check or trap, #[%s] is the alert's key, such as a device", name)
		}
	}
	return n.lookup(name, ".Alert.Name", keys, "{{if not .Alert.Unit}}{{line .Alert.Key}}{{end}}")
}

// priority returns a template that sets $p to the priority that Hinemos gives the alert.
func (n *notification) priority() string {
	keys := map[string][]string{}
	for _, s := range n.subscriptions[n.id] {
		if set := "{{$p = `" + string(s.as) + "`}}"; s.jobAlert != "" && s.as != s.priority {
			keys[set] = append(keys[set], fmt.Sprintf("%s %s %s", s.jobAlert, s.name, s.priority))
		}
	}
	const selector = "(print .Alert.Name ` ` .Alert.Key ` ` .Alert.Priority)"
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
	if len(table) > min(maxLookup, maxLookups-n.tableBytes) {
		n.approximate("#[%s] has too many values for a template, so it is replaced by %.100s", name, cmp.Or(otherwise, "the alert's own"))
	} else if table != "" {
		n.tableBytes += len(table)
		return "{{" + table + "{{else}}" + otherwise + "{{end}}"
	}
	return otherwise
}
