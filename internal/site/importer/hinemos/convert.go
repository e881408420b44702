// Package hinemos converts the settings of Hinemos 6.1 to 7.1. A reader builds a tree of
// settings, the converter marks those that it uses, and the report names all others.
package hinemos

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/site/importer"
)

// Options are what an export does not say.
type Options struct {
	// Nodes are those that the cluster has already.
	Nodes *node.Index
	// TimeZone overrides the export's zone. HostZone applies if there is neither.
	TimeZone, HostZone string
	// MailServer and MailFrom override the export's properties.
	MailServer, MailFrom string
	// DisableTriggers keeps schedules, files and alerts from starting jobs.
	DisableTriggers bool
	// Now is from when new routes start jobs. Those in StoredRoutes keep their own time.
	Now          time.Time
	StoredRoutes []alert.Route
}

// Result has the converted objects, with secrets in plain text.
type Result struct {
	Repository futago.Repository
	Calendars  []futago.Calendar
	Monitors   []monitoring.Monitor
	Rules      []eventrule.Rule
	Queues     []futago.JobQueue
	Units      []futago.JobUnit
	Triggers   []futago.Trigger
	Channels   []notify.Channel
	Routes     []alert.Route
	Roles      []access.Role
	Notes      []importer.Note
}

// origin starts the description of imported rules and routes, whose number varies between imports.
const origin = "From Hinemos: "

type converter struct {
	Result
	Options
	report
	export *Export

	properties     map[string]*element
	notifications  map[string]*element
	subscriptions  map[string][]subscription // by notification
	subscribers    map[string][]*monitor     // by notification
	rulePatterns   map[string]string         // Hinemos's own, by rule
	resultJobs     map[string]int            // the number of jobs that notify failures, by unit
	exportLanguage string                    // see japanese
	nodeSources    []*element                // of Repository.Nodes
	nodeVariables  map[string]bool
	index          *node.Index
	// These have what was imported, by Hinemos's ID.
	calendars, queues map[string]string
	checks            map[string]string // monitors that a job can run
	units             map[string]*unit
	// These are owner roles.
	placeOwners map[futago.FacilityID]string
}

// Convert translates an export. Whatever it cannot translate is in the notes.
func Convert(export *Export, o Options) (Result, error) {
	c := &converter{
		Options: o, export: export, labels: map[*element]string{}, noted: map[importer.Note]bool{},
		subscriptions: map[string][]subscription{}, nodeVariables: map[string]bool{}, calendars: map[string]string{},
		subscribers: map[string][]*monitor{}, rulePatterns: map[string]string{}, resultJobs: map[string]int{},
		queues: map[string]string{}, checks: map[string]string{}, units: map[string]*unit{}, placeOwners: map[futago.FacilityID]string{},
	}
	c.properties = c.byID("property", "key", c.items("HinemosProperty", "HinemosPropertyInfo"))
	c.notifications = c.byID("notification", "notifyId", c.items("notify", "notifyInfo"))
	if err := c.chooseZone(); err != nil {
		return Result{}, err
	}
	c.convertRepository()
	c.convertCalendars()
	c.convertMonitors()
	c.convertUnits()
	c.convertKicks()
	c.convertNotifications()
	c.convertAccounts()
	c.convertMaintenance()
	c.each(c.properties, c.otherProperty)
	c.reportUnread(export)
	c.Notes = c.notes
	return c.Result, c.conflict
}

func (c *converter) items(root, name string) (list []*element) {
	for _, d := range c.export.documents {
		if d.root.name == root {
			c.labels[d.root] = d.source
			list = append(list, d.root.all(name)...)
		}
	}
	return list
}

// byID indexes and labels the items of a kind.
func (c *converter) byID(kind, field string, list []*element) map[string]*element {
	index := map[string]*element{}
	for _, e := range list {
		id := cmp.Or(e.child("monitor"), e).word(field)
		c.labels[e] = kind + " " + id
		switch {
		case id == "":
			c.try(e, func() { c.fail("it has no %s", field) })
		case index[id] != nil:
			c.conflict = invalid("the export defines %s %q twice", kind, id).WithAction("keep only one export in the folder")
		default:
			index[id] = e
		}
	}
	return index
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

// each converts items in the order of their IDs.
func (c *converter) each(items map[string]*element, convert func(id string, e *element)) {
	for _, id := range sortedKeys(items) {
		c.try(items[id], func() { convert(id, items[id]) })
	}
}

func groupBy(list []*element, field string) map[string][]*element {
	groups := map[string][]*element{}
	for _, e := range list {
		groups[e.word(field)] = append(groups[e.word(field)], e)
	}
	return groups
}

func (c *converter) property(key string) string { return c.properties[key].word("value") }

// otherProperty reports a property that nothing has read.
func (c *converter) otherProperty(key string, e *element) {
	switch value := e.child("value"); {
	case value == nil || value.consumed:
	case key == "job.end.criteria" && e.flag("value"):
		c.fail("a net ends when all its jobs have ended, not only its last ones")
	default:
		c.fail("it is a setting of Hinemos's own manager")
	}
}

func (c *converter) chooseZone() error {
	const hour = int(time.Hour / time.Millisecond)
	text := c.property("common.timezone")
	switch offset, err := strconv.Atoi(text); {
	case c.TimeZone != "":
	case text == "":
		c.TimeZone = cmp.Or(c.HostZone, "UTC")
		c.add(importer.Approximated, "time zone", "the export has none, so all times are in this host's, "+c.TimeZone+"; set another with --time-zone")
	case err != nil || offset%hour != 0:
		return invalid("the property common.timezone is not a whole number of hours").WithAction("name the zone with --time-zone")
	default:
		c.TimeZone = cmp.Or(map[int]string{0: "UTC", 9 * hour: "Asia/Tokyo"}[offset], fmt.Sprintf("Etc/GMT%+d", -offset/hour))
	}
	_, err := zone.Load(c.TimeZone)
	return err
}

// derive returns a valid name of any kind. It depends only on the ID, so that each import finds the same.
func derive(id string) string {
	plain := strings.TrimLeft(strings.Map(func(r rune) rune {
		if r == '.' || r == '-' || !futago.JobID("a"+string(r)).Valid() {
			return '_'
		}
		return r
	}, id), "_0123456789")
	sum := sha256.Sum256([]byte(id))
	return fmt.Sprintf("%.45s_%x", cmp.Or(plain, "id"), sum[:4])
}

func objectName(id string) string {
	if futago.FacilityID(id).Valid() {
		return id
	}
	return derive(id)
}

// stem starts the names of several objects that come from one.
func stem(id string) string {
	if len(id) > 54 || !futago.JobID(id).Valid() {
		id = derive(id)
	}
	return id + "@"
}

// named reports a name that differs from its ID.
func (c *converter) named(id, name string) string {
	if name != id {
		c.approximate("%q is not a valid name in Futago, so it becomes %s", id, name)
	}
	return name
}

func join(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), separator)
}

// Leftovers names the stored rules and routes that an earlier import created and this one does not.
func (r Result) Leftovers(rules []eventrule.Rule, routes []alert.Route) (notes []importer.Note) {
	current := map[string]bool{}
	check := func(object, description string, kindRead bool) {
		if kindRead && !current[object] && strings.HasPrefix(description, origin) {
			notes = append(notes, importer.Note{Effect: importer.Approximated, Where: object, Text: "an earlier import created it and this one did not; it applies until you remove it"})
		}
	}
	for i := range r.Rules {
		current["rule "+r.Rules[i].Name] = true
	}
	for i := range r.Routes {
		current["route "+r.Routes[i].Name] = true
	}
	for i := range rules {
		check("rule "+rules[i].Name, rules[i].Description, r.Rules != nil)
	}
	for i := range routes {
		check("route "+routes[i].Name, routes[i].Description, r.Channels != nil)
	}
	return notes
}
