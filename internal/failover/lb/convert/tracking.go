package convert

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/unixscript"
)

// maxTracked bounds the passes over the file.
const maxTracked = 256

// tracking converts what the VRRP instances and their groups track into monitors.
func (c *converter) tracking(file *statement) {
	budget := maxTracked
	for _, group := range file.find("vrrp_sync_group") {
		for _, members := range group.find("group") { // all addresses move together anyway
			members.block = nil
		}
	}
	for _, owner := range file.find("vrrp_instance", "vrrp_sync_group") {
		for _, list := range owner.find("track_script", "track_process", "track_interface") {
			for _, s := range list.block {
				budget--
				if budget >= 0 {
					c.track(file, list.name, s)
				}
			}
		}
	}
}

func (c *converter) track(file *statement, kind string, s *statement) {
	const mostMoves = 100 // keepalived has no limit
	m, definition := futago.GroupMonitor{Name: s.name, Moves: new(mostMoves)}, &statement{}
	for _, d := range file.block {
		if d.name == map[string]string{"track_script": "vrrp_script", "track_process": "vrrp_track_process"}[kind] && d.arg(0) == s.name {
			definition, d.used = d, true
		}
	}
	weight := cmp.Or(definition.last("weight"), &statement{}).args
	s.used = true
	if s.arg(0) == "weight" {
		weight = s.args[1:]
	}
	switch {
	case slices.Contains(weight, "reverse"), slices.ContainsFunc(definition.block, func(d *statement) bool { return d.name == "quorum_max" && d.arg(0) == "0" }):
		c.note(s.line, "left out: %s is reversed; write a command monitor that negates it", s.name)
		return
	case kind == "track_interface":
		m.Interface = &futago.MonitorInterface{Name: s.name}
	case !definition.used:
		c.note(s.line, "left out: %s is not defined in this file", s.name)
		return
	case kind == "track_process":
		trackProcess(&m, definition)
	default:
		m.Command = &futago.MonitorCommand{Command: withBash(commandLine(definition.last("script"))), User: c.userOf(definition.last("user"))}
		m.Interval, m.Timeout = seconds(definition.last("interval"), time.Second), seconds(definition.last("timeout"), 0)
		m.Retries = max(integer(definition.last("fall"), 1)-1, 0)
		if strings.Contains(m.Command.Command, "systemctl ") {
			c.note(s.line, "systemctl does not respond during a daemon-reload; give %s a longer timeout than that takes, or check the service's port", s.name)
		}
	}
	// With a weight, a host keeps the addresses if both fail. A monitor of both hosts would keep them off.
	m.Always = len(weight) == 0 || weight[0] == "0"
	if !m.Always {
		c.note(s.line, "a failure of %s moves the group once, whatever its weight; to move it back too, add always: true and moves: 100, provided that the check can pass on the inactive host", s.name)
		m.Moves = nil
	}
	c.addMonitor(s.line, m)
}

// trackProcess watches a program by its name, or with pgrep if its path or arguments matter.
func trackProcess(m *futago.GroupMonitor, definition *statement) {
	process, match, full := definition.last("process"), definition.last("param_match"), definition.last("full_command")
	if process.arg(0) == "" || len(process.args) == 1 && match == nil && full == nil {
		m.Process = &futago.MonitorProcess{Name: process.arg(0)}
		return
	}
	end := "$"
	switch one := len(process.args) == 1; {
	case one && match == nil, !one && match.arg(0) == "partial":
		end = "( |$)"
	case !one && match.arg(0) == "initial":
		end = ""
	}
	m.Command = &futago.MonitorCommand{Command: "pgrep -f " + unixscript.Quote("^"+regexp.QuoteMeta(strings.Join(process.args, " "))+end)}
	m.Interval = futago.Duration(time.Second)
}

func (c *converter) addMonitor(line int, m futago.GroupMonitor) {
	if slices.ContainsFunc(c.Group.Monitors, func(have futago.GroupMonitor) bool { return reflect.DeepEqual(have, m) }) {
		return // several instances track it
	}
	with := futago.Group{Name: "import", Resources: c.Group.Resources, Monitors: append(slices.Clip(c.Group.Monitors), m)}
	if err := with.Validate(); err != nil {
		c.note(line, "left out: %v", err)
		return
	}
	c.Group.Monitors = with.Monitors
}
