package convert

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/unixscript"
)

// script is the command of a notify statement, with its user. The zero value is none.
type script struct{ command, user string }

// notifications turns the notify scripts of VRRP instances and their groups into exec resources,
// which start after the addresses.
func (c *converter) notifications(file *statement) {
	var addresses []string
	for _, r := range c.Group.Resources {
		if r.Address != nil {
			addresses = append(addresses, r.Name)
		}
	}
	if addresses == nil {
		return
	}
	owners := file.find("vrrp_instance", "vrrp_sync_group")
	for _, owner := range owners[:min(len(owners), futago.MaxGroupResources)] {
		c.notifyByState(owner, addresses)
		c.notifyAlways(owner, addresses)
	}
}

// notifyByState converts notify_master, and the first of the scripts for leaving that state.
func (c *converter) notifyByState(owner *statement, after []string) {
	master, leaving := owner.last("notify_master"), []*statement{owner.last("notify_backup"), owner.last("notify_stop"), owner.last("notify_fault")}
	first := cmp.Or(leaving...)
	if master == nil && first == nil {
		return
	}
	stop := c.scriptOf(first)
	for _, s := range leaving {
		if s != nil && c.scriptOf(s) != stop {
			c.note(s.line, "left out: %s, because every stop of the group runs %s", s.name, first.name)
		}
	}
	c.addScripts(cmp.Or(master, first).line, "notify "+owner.arg(0), after, c.scriptOf(master), stop)
}

// notifyAlways converts notify, whose script gets the kind, name, state and priority as arguments.
func (c *converter) notifyAlways(owner *statement, after []string) {
	s := owner.last("notify")
	if s == nil {
		return
	}
	kind, priority := "INSTANCE", cmp.Or(owner.last("priority").arg(0), "100")
	if owner.name == "vrrp_sync_group" {
		kind, priority = "GROUP", "0"
	}
	in := func(state string) script {
		call := c.scriptOf(s)
		call.command = strings.Join([]string{call.command, kind, unixscript.Quote(owner.arg(0)), state, unixscript.Quote(priority)}, " ")
		return call
	}
	c.addScripts(s.line, "notify-all "+owner.arg(0), after, in("MASTER"), in("BACKUP"))
}

// scriptOf parses COMMAND [USER [GROUP]].
func (c *converter) scriptOf(s *statement) script {
	if s == nil {
		return script{}
	}
	words := min(1, len(s.args))
	if strings.HasPrefix(s.arg(0), "'") { // tokens splits at spaces within single quotes
		words = max(words, 1+slices.IndexFunc(s.args, func(word string) bool { return strings.HasSuffix(word, "'") }))
	}
	command := &statement{args: s.args[:words]}
	user := &statement{line: s.line, args: s.args[words:]}
	return script{withBash(commandLine(command)), c.userOf(user)}
}

func (c *converter) addScripts(line int, name string, after []string, start, stop script) {
	exec := &futago.GroupExec{Start: cmp.Or(start.command, "true"), Stop: stop.command, User: cmp.Or(start.user, stop.user)}
	if start.command != "" && stop.command != "" && start.user != stop.user {
		exec.User = ""
		exec.Start, exec.Stop = start.asItsUser(), stop.asItsUser()
	}
	c.note(line, "the notify scripts run at every start and stop of the group, whatever its cause, and must exit with 0: a host that cannot stop the group is reset")
	c.add(line, futago.GroupResource{Name: name, After: after, Exec: exec})
}

func (s script) asItsUser() string {
	if s.user == "" {
		return s.command
	}
	return asUser(s.user, s.command)
}
