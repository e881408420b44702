package fact

import (
	"cmp"

	"github.com/futago/futago/internal/futago"
)

// releasedWording has, by code, the sentences that are a stored format below cluster version 4.
// Such a cluster keeps only text, which earlier releases and the other legacy.go files read.
var releasedWording = map[string]string{
	// Groups.
	"awaits-start":          "{cause}; it waits for an operator to start it",
	"bar-ordered":           "{by} barred it from running groups[: {reason}]",
	"barred-after-failure":  "it is barred from running groups until an operator allows it ({final}): {cause}",
	"cannot-take-over":      "host {host} cannot take over group {group}: {cause}",
	"confirmed-off":         "{host} is confirmed to be powered off",
	"fails-over":            "[{departure}; ]it fails over to {host}. Cause: {cause}",
	"group-awaits-operator": "group {group} is stopped and waits for an operator: {cause}",
	"group-report":          "group {group}: {cause}",
	"group-stray":           "host {host} runs, or will run, a part of group {group} outside its control: {cause}",
	"has-stopped":           "{host} has stopped it",
	"host-came-back":        "host {host} has come back without it",
	"host-going-down":       "host {host} is about to go down",
	"host-is-barred":        "host {host} is barred from running groups[ ({cause})]",
	"host-silent":           "host {host} is silent[ ({state})]",
	"lease-ran-out":         "{host} was silent until it must have stopped it",
	"leaves-host":           "{cause}; it moves to {to}",
	"left":                  "{departure}[. Cause: {cause}]",
	"monitor-failed":        "monitor {monitor} failed[ {restarts}][: {cause}]",
	"moves-after-failure":   "it moves to {to}, because {cause}",
	"not-fenced":            "host {host} has still not been fenced, and a silent host must be fenced first",
	"nowhere-to-go":         "{cause}, and no other can run it: {obstacles}",
	"restarts":              "[{departure}; ]it restarts on {host}. Cause: {cause}",
	"resumes":               "[{departure}; ]it resumes on {host}. Cause: {cause}",
	"runs-again":            "it runs again; earlier, {cause}",
	"standby-monitor-fails": "{monitor}[: {cause}]",
	"start-failed":          "it could not be started[ {restarts}][: {cause}]",
	"starts":                "[{departure}; ]it starts on {host}",
	"stays":                 "it stays on {host}: {cause}",
	"stays-after-failure":   "it stays on {host} as it is ({obstacles}), though {cause}",
	"stops-after-failure":   "it is stopped and waits for an operator ({obstacles}), because {cause}",
	"stranded":              "{departure}; no host can run it: {obstacles}[. Cause: {cause}]",
	"target-restarts":       "monitor {monitor} has failed on host {host}, which restarts {target}: {cause}",

	// Alerts.
	"closed-by-hand": "closed by hand; no recovery was observed",
	"expired":        "expired: no further occurrence was reported",
	"failed-again":   "it has since failed again, as alert {alert}[; before that: {cause}]",
	"job-see":        "see futago session show {session}",
	"partly-ok":      "the check has data again; some of its items are not healthy, and have their own alerts",
}

// AsReleased returns the text to store where its fact cannot be stored. That is the text itself,
// unless a sentence that is read back has been reworded since.
func AsReleased(text string, f *futago.Fact) string {
	released := *English
	released.Texts = func(k *Kind) (string, string) { return cmp.Or(releasedWording[k.Code], k.English), k.Advice }
	stored := released.Text(f)
	if stored == Text(f) {
		return text
	}
	return stored
}
