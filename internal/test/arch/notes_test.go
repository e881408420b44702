package arch

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// A warning is no fix. If only one thing can be meant, do that. Refuse an object that can never work, with
// resource.Declaration.Faults, and a loss of work or data, with effect.Loss.NeedsForce. A note needs one of these reasons.
const (
	comesLater  = "its target does not exist yet"
	endsAlong   = "it says what else an intended change ends"
	mayBeMeant  = "the object works, and its author may mean just that"
	onlyReports = "it reports a state or a result, or passes other notes on"
)

// remainingNotes says what the notes of each file are about, by their reason.
var remainingNotes = map[string]map[string]string{
	comesLater: {
		"httpapi/internal/monitorapi/scans.go":           "those of the writes that a proposal makes",
		"internal/job/server/jobservice/triggeredits.go": "a trigger's calendar, nodes or agents, and the planned runs that an edit ends",
		"internal/job/server/jobservice/triggers.go":     "the same in the list of triggers",
		"internal/job/server/jobservice/units.go":        "a node, scope or queue that a job names",
		"internal/manager/catalog/credentials.go":        "a credential",
		"internal/manager/catalog/relays.go":             "a relay",
		"internal/monitoring/templates/account.go":       "a database account, or the one that a use replaces",
		"internal/monitoring/templates/offered.go":       "a service that a member of a scope does not offer",
		"internal/monitoring/templates/planplaces.go":    "a scope's nodes, or a node's agent, address or variable",
		"internal/monitoring/templates/site.go":          "the secrets for the new URL of a web site",
		"internal/resource/catalog.go":                   "a reference, a route to a channel, what a change interrupts, a silence of an export that has ended, and a kind's own notes",
		"internal/site/configdir/references.go":          "an object that a pattern matches",
	},
	endsAlong: {
		"httpapi/internal/jobapi/limited.go":            "a role's way to enable a trigger again",
		"httpapi/usertokens.go":                         "the tokens that the request keeps or revokes",
		"internal/manager/catalog/repository.go":        "what goes with a node or scope",
		"internal/alert/server/alertservice/alerts.go":  "work that any later success would supersede",
		"internal/monitoring/templates/displace.go":     "the name of a template's monitor",
		"internal/monitoring/templates/follow.go":       "the edits that a new definition replaces or keeps",
		"internal/monitoring/templates/planmonitors.go": "a secret of a monitor that --replace rewrites",
		"internal/monitoring/templates/renames.go":      "values and exceptions that a new definition has no place for",
		"internal/resource/departure.go":                "what a node loses by leaving a scope",
		"internal/resource/removal.go":                  "what a removal does to its users",
		"internal/site/configdir/departures.go":         "what a node loses by leaving a scope",
		"internal/site/configdir/plan.go":               "alerts, graphs, pauses and URLs, and what --force accepts",
		"internal/site/configdir/reach.go":              "the nodes that a job or route gains or loses",
	},
	mayBeMeant: {
		"httpapi/tokens.go":                           "several tokens with one name",
		"internal/alert/eventrule/rule.go":            "a capture that may not be meant as the key, and a clear that matches some of the events",
		"internal/manager/catalog/sharedpasswords.go": "one account's password for several hosts",
		"internal/manager/catalog/work.go":            "two triggers for the same files",
		"internal/monitoring/monitor.go":              "a check of the port of MySQL that the server may be set to tolerate",
		"internal/monitoring/templates/derived.go":    "files that differ from their template",
		"internal/monitoring/templates/edit.go":       "an override that outranks a node's value",
		"internal/monitoring/templates/listed.go":     "a node's list that outranks its copies in the files",
		"internal/monitoring/templates/owned.go":      "a template that a node keeps, and a variable in another case",
		"internal/monitoring/templates/scope.go":      "a site's scope with a template's name",
		"internal/monitoring/templates/shared.go":     "a fixed address in a shared monitor",
		"internal/site/configdir/export.go":           "a partial export, and further files beside it",
		"internal/site/configdir/files.go":            "a file that apply does not read",
		"internal/site/configdir/resolve.go":          "spaces around a secret",
		"internal/site/configdir/templates.go":        "templates that the files do not name, or the role cannot read",
	},
	onlyReports: {
		"httpapi/nodeaddition.go":                           "why the URL of a stored call monitor was not created",
		"cmd/futago/internal/groupcmd/fence.go":             "the state of a fence device",
		"cmd/futago/internal/recoverycmd/settings.go":       "the settings of a backup that a restore leaves out",
		"cmd/futago/internal/sitecmd/importalertmanager.go": "what an import approximates",
		"httpapi/console/define.go":                         "the settings of a job",
		"internal/alert/server/alertservice/channels.go":    "what failed on the way to a test's success",
		"internal/resource/request.go":                      "the notes of a request",
		"internal/alert/notify/smtp.go":                     "the recipients of a test",
		"internal/failover/lb/convert/convert.go":           "what an import approximates",
		"internal/failover/server/balancer/status.go":       "the state of a virtual service",
		"internal/job/engine/found.go":                      "the values of an open session from before cluster version 9",
		"internal/job/server/jobservice/sessions.go":        "what a start continues or leaves out",
		"internal/job/server/scheduler/repair.go":           "what a retry runs",
		"internal/job/server/scheduler/start.go":            "what a start continues or leaves out",
		"internal/job/server/scheduler/values.go":           "a corrected value",
		"internal/manager/catalog/overlay.go":               "the notes of its steps",
		"internal/manager/catalog/shareduses.go":            "the uses and origin that a template's monitor keeps",
		"internal/monitoring/discovery/proposal.go":         "what a scan has found",
		"internal/monitoring/discovery/templates.go":        "what a scan has found",
		"internal/monitoring/templates/reconcile.go":        "the notes of its plans",
		"internal/site/configdir/apply.go":                  "the doubts of the manager",
		"internal/site/configdir/derived.go":                "the notes of the templates",
		"internal/site/configdir/losses.go":                 "the notes of dry runs",
		"internal/site/importer/alertmanager/import.go":     "what an import approximates",
		"internal/site/importer/hinemos/convert.go":         "what an import approximates",
		"internal/site/importer/hinemos/repository.go":      "a node's own notes",
		"internal/site/importer/prometheus/import.go":       "what an import approximates",
	},
}

var (
	givesNote = regexp.MustCompile(`\b(c|client)\.Warn\(|\bwarn\((text|name|fmt\.)|Request\.Note\(|\bwarnf?\((ctx, |input|fact\.|")|[nN]otes = append|Warnings = append|writer\.warnings = append|\tWarn: +func\(\w+ \*`)
	// writesNoNotes matches the files whose warnings go to a log, those that only carry warnings, and the notes of a calendar's days.
	writesNoNotes = regexp.MustCompile(`^agent/|^internal/(calendar|client|resource/warning)/|sso|_test\.go$`)
)

func TestEveryNoteHasAReason(t *testing.T) {
	listed := map[string]bool{}
	for _, files := range remainingNotes {
		for name := range files {
			listed[name] = true
		}
	}
	module := os.DirFS("../../..")
	err := fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == "node_modules" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, ".go") || writesNoNotes.MatchString(name) {
			return err
		}
		source, err := fs.ReadFile(module, name)
		if hasNotes := givesNote.Match(source); hasNotes != listed[name] {
			t.Errorf("%s gives notes: %t; is listed in remainingNotes: %t", name, hasNotes, listed[name])
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
