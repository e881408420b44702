package console

import (
	"net/http"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
)

// flow is a short way to add something. One without an icon is reached only by links.
type flow struct {
	Name, Title, Icon string
	changes           string // the kinds that the role must be able to change
	kind              string // whose declared fields it uses
	about             string
}

var flows = []flow{
	{"site", "Web site", "globe", "nodes monitors", "", "Checks that a page answers, how fast, and when its certificate expires."},
	{"host", "Linux host", "server", "nodes monitors dependencies", "nodes", "An agent is a small program on the host that reports its CPU, memory and disks. After you save, you get the command that installs it."},
	{"windows", "Windows host", "monitor", "nodes monitors dependencies", "nodes", "Windows is monitored over WinRM. After you save, you can also install an agent."},
	{"switch", "SNMP device", "network", "nodes monitors dependencies", "nodes", "A switch, router or other device that answers SNMP."},
	{"ping", "Ping or port", "activity", "nodes monitors dependencies", "", "Checks that a device answers ping, or that a TCP port accepts connections."},
	{"cron", "Cron job", "calendar", "nodes monitors", "", "Alerts if a job that runs elsewhere fails, or does not report in time. After you save, you get the line for its crontab."},
	{"subnet", "Subnet", "radar", "discoveries", "discoveries", "Finds hosts and proposes what to monitor. You choose which of them to add."},
	{"template", "Ready-made checks", "copy", "monitors", "", "A template is a ready-made set of checks. Apply one to sites or hosts (nodes) that you have added, or to a group of them (a scope)."},
	{"check", "Other check", "list", "monitors", "monitors", "One check at an interval, on a node or on each node of a scope."},
	{"job", "Scheduled command", "clock", "jobs triggers", "", "Runs one command on a host, as a line of a crontab does, and alerts if it fails."},
	{"mail", "Mail or chat", "mail", "channels", "channels", "A channel is where alerts are sent, and a route decides which alerts it gets. Test sends a message without saving."},
	{"use", "Edit", "", "monitors", "", "An empty field uses the default."},
	{"offer", "Monitor a service", "", "monitors", "", "The host's own agent runs these checks, so the service may listen only on localhost."},
	{"agent", "Install an agent", "", "agents", "", "The agent reports its host's values and runs jobs there."},
}

func (c *console) addPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	name := chi.URLParam(r, "flow")
	named := func(f flow) bool { return name == "" || f.Name == name }
	allowed := slices.DeleteFunc(slices.Clone(flows), func(f flow) bool {
		return slices.ContainsFunc(strings.Fields(f.changes), func(kind string) bool { return !c.mayChange(who, kind) })
	})
	i := slices.IndexFunc(allowed, named)
	if !slices.ContainsFunc(flows, named) {
		return futago.Errorf(futago.CodeNotFound, "there is no such page")
	} else if i < 0 {
		return futago.Errorf(futago.CodeForbidden, "your role may not add this")
	}
	f, title := allowed[i], allowed[i].Title
	b := formBody{About: f.about, Scripts: formScripts("enrolment.js", "uses.js", "account.js", "add.js")}
	if f.Name == "job" {
		b.Scripts = formScripts("addjob.js")
	}
	if f.Name == "ping" || f.Name == "cron" {
		b.Scripts = formScripts("callurl.js", "addtask.js")
	}
	if f.kind != "" {
		b.formData = c.formOf(w, r, who, f.kind)
	}
	b.Flow = f.Name
	if f.Name == "check" || f.Name == "mail" {
		b.Scripts = formScripts("config.js")
	}
	if f.Icon != "" {
		title, b.Flows = "Add", slices.DeleteFunc(allowed, func(f flow) bool { return f.Icon == "" })
	}
	if f.Name == "subnet" {
		proposal, err := c.proposalTable(r)
		if err != nil {
			return err
		}
		if proposal != nil && wantsExport(r) {
			return proposal.export(w, r, "proposal")
		}
		b.Proposal = proposal
	}
	return c.show(w, r, "add", page{Title: title, Caller: who, Body: b})
}
