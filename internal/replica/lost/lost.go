// Package lost is the one step that follows every procedure after which the log may lack acknowledged
// entries: a part of the history is gone, from some time on. Disks, agents and other systems keep what
// happened in that part, so it is unknown, and nothing destructive or unrepeatable may follow from it.
//
// [Classes] says what each class of replicated state does then. The store carries that out: for a
// restore before the new cluster starts, and as a log entry for a forced takeover or an abandoned history.
package lost

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Gap is the part of the history that is gone.
type Gap struct {
	// Takeover identifies the forced takeover or the abandoned history, and is empty for a restore.
	Takeover string    `json:"takeover,omitempty"`
	From     time.Time `json:"from"`
	// Until is the time of the takeover, or the end of the abandoned history.
	Until time.Time `json:"until,omitzero"`
	// Abandoned means that the other manager had that part, and that this history has continued beside it.
	Abandoned bool `json:"abandoned,omitempty"`
	// Entry is the log entry that recorded it, or 0 for a restore.
	Entry uint64 `json:"entry,omitempty"`
	// Decided means that nothing waits for an operator because of it any more.
	Decided bool `json:"decided,omitempty"`
}

// Restored reports whether the history continues in a new cluster, from a backup.
func (g Gap) Restored() bool { return g.Takeover == "" }

// Knows reports whether the lost part can have known of something that began in this history at a time.
func (g Gap) Knows(began time.Time) bool { return !g.Abandoned || !began.After(g.Until) }

// Gaps has one document, Latest.
const Gaps record.Class[Gap] = "lost history"

// Latest is the name of that document.
const Latest = "latest"

// MayRepeat is the trigger value that marks a session which is held because the lost part may have
// started it too. No channel can set a value of this name.
const MayRepeat = "may-repeat"

// Inventory is what a site has that a gap leaves to an operator.
type Inventory struct {
	Groups       []futago.Group
	OpenSessions int
	Triggers     int
	Channels     []Channel
}

// Channel is what a gap needs to know of a notification channel.
type Channel struct {
	// Job is set if it starts jobs.
	Job *struct{} `json:"job"`
}

// Decisions lists what will need an operator after a restore or a forced takeover. With a nil
// inventory, it lists what any site may have.
func Decisions(site *Inventory, restore bool) (list []string) {
	groups, mirrors, sessions := "Failover groups", "A group with a mirror", "Open job sessions"
	if site != nil {
		groups, mirrors, sessions = site.subjects()
	}
	add := func(subject, text string) {
		if subject != "" {
			list = append(list, subject+": "+text)
		}
	}
	if restore {
		add(groups, "each is adopted if one host still runs it, and otherwise stays stopped until futago groups start. That waits until its hosts report or are confirmed off.")
	} else {
		add(groups, "each is adopted if one host still runs it, and stays stopped if a host reports its stop. Otherwise it starts once the other host reports or is confirmed off.")
	}
	add("A running group that was created or changed in the lost time", "held as it is. Repeat that futago groups set, then run futago groups release.")
	add(mirrors, "the other copy may be newer, so it starts only after both copies are compared, or after futago groups accept-loss.")
	add(sessions, heldWork)
	if site == nil || site.Triggers > 0 {
		add("Triggers", "what was due in the lost time is unknown, and is not started. See futago job owed.")
	}
	if site == nil || slices.ContainsFunc(site.Channels, func(c Channel) bool { return c.Job != nil }) {
		add("Job channels", "the session for a problem that may date from the lost time is held, because its job may have run. Check it, then run futago session release or stop.")
	}
	return append(list, revocations)
}

const heldWork = "held. Their unfinished jobs are unknown, unless an agent remembers the result. See futago job owed, then accept, retry or waive each."

const revocations = "Users, tokens and agents: they stay valid, and later revocations are undone. Repeat those, and other changes of configuration."

// DecisionsAfterAbandoning lists what will need an operator once a manager's own history of a period is abandoned.
func DecisionsAfterAbandoning(p futago.Period) []string {
	from, until := p.From.UTC().Format(time.RFC3339), p.Until.UTC().Format(time.RFC3339)
	return []string{
		fmt.Sprintf("Jobs: both managers may have started what was due from %s to %s. Check those sessions.", from, until),
		"Job sessions that are open since then: " + heldWork,
		"Work that had failed before then: unknown, because it may have been retried. See futago job owed.",
		"A group with a mirror: a copy that has served alone is overwritten only after futago groups accept-loss.",
		revocations,
	}
}

// subjects names what the site has of each kind, or returns "" for none.
func (site *Inventory) subjects() (groups, mirrors, sessions string) {
	var all, mirrored []string
	for _, g := range site.Groups {
		all = append(all, g.Name)
		for _, r := range g.Resources {
			if r.DRBD != nil {
				mirrored = append(mirrored, g.Name)
			}
		}
	}
	if all != nil {
		groups = "Failover groups (" + strings.Join(all, ", ") + ")"
	}
	if mirrored != nil {
		mirrors = "Each group with a mirror (" + strings.Join(mirrored, ", ") + ")"
	}
	if site.OpenSessions > 0 {
		sessions = fmt.Sprintf("Open job sessions (%d)", site.OpenSessions)
	}
	return groups, mirrors, sessions
}
