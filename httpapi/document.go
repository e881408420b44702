package httpapi

import (
	"cmp"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/forms"
)

var documentTags = []*huma.Tag{
	{Name: "status", Description: "Redundancy and diagnostics."},
	{Name: "events", Description: "Events, their intake and event rules."},
	{Name: "alerts", Description: "Alerts, routes, channels and silences."},
	{Name: "monitoring", Description: "Monitors, their results and metrics."},
	{Name: "repository", Description: "Nodes, scopes, credentials and discovery."},
	{Name: "settings", Description: "References, and objects of no other subject."},
	{Name: "accounts", Description: "Users, roles, sign-in, certificates and the audit trail."},
	{Name: "agents", Description: "Agents and their enrolment."},
	{Name: "cluster", Description: "Membership, switchovers and backups."},
	{Name: "runs", Description: "Commands on nodes."},
	{Name: "jobs", Description: "Job units, job sessions, triggers and calendars."},
	{Name: "groups", Description: "Failover groups."},
	{Name: "guests", Description: "Probes in virtual machines."},
}

// kindsByTag has the plurals of the kinds of each subject.
var kindsByTag = map[string]string{
	"events":     "rules mibs settings/intake",
	"alerts":     "channels routes silences dependencies",
	"monitoring": "monitors templates profiles dashboards displays destinations",
	"repository": "nodes scopes credentials discoveries",
	"accounts":   "users tokens roles directories oidc-providers certificates",
	"agents":     "settings/registration",
	"cluster":    "fence-devices backup-schedules retention-policies endpoints sites",
	"jobs":       "jobs job-queues triggers calendars tzdata-releases",
	"groups":     "groups pairs",
	"guests":     "guests",
}

func tagOf(k resource.Info) string {
	for tag, plurals := range kindsByTag {
		if slices.Contains(strings.Fields(plurals), k.Plural) {
			return tag
		}
	}
	return "settings"
}

// describeKinds completes the schemas of all kinds: it describes each field, and marks those that
// no request of the kind can set.
func describeKinds(doc *huma.OpenAPI) {
	registry := doc.Components.Schemas
	schemaOf := func(t reflect.Type) *huma.Schema { return registry.SchemaFromRef(registry.Schema(t, true, "").Ref) }
	described := map[reflect.Type]bool{}
	var describe func(reflect.Type)
	describe = func(t reflect.Type) {
		for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct || described[t] {
			return
		}
		described[t] = true
		schema := schemaOf(t)
		if schema == nil { // it is written as a string
			return
		}
		for field := range forms.Fields(t) {
			p := schema.Properties[field.Key]
			p.Description = cmp.Or(field.Description, p.Description)
			describe(field.Type)
		}
	}
	created := map[resource.Kind]reflect.Type{kinds.Users: reflect.TypeFor[NewUser](), kinds.Tokens: reflect.TypeFor[NewToken]()}
	for _, k := range kinds.All {
		c := collectionFor(k)
		request := cmp.Or(created[k], c.put.request)
		describe(request)
		for _, other := range []reflect.Type{c.put.request, c.put.reply, c.putMany.reply} {
			describe(cmp.Or(other, request))
		}
		for _, reply := range []reflect.Type{c.get.object, cmp.Or(c.list.item, c.get.object)} {
			describe(reply)
			for key, p := range schemaOf(reply).Properties {
				p.ReadOnly = schemaOf(request).Properties[key] == nil
			}
		}
	}
}

// complete adds the responses and headers that the framework cannot infer from a handler.
func complete(doc *huma.OpenAPI) {
	header := func(op *huma.Operation, name, description string) {
		ok := cmp.Or(op.Responses["204"], op.Responses["200"])
		if ok.Headers == nil {
			ok.Headers = map[string]*huma.Param{}
		}
		ok.Headers[name] = &huma.Param{Schema: text(description)}
	}
	// An event that apply creates is no member's.
	member := doc.Components.Schemas.Map()["InternalField"].Properties["member"]
	member.Enum = append(member.Enum, "")
	for name := range hostFields {
		admitNodes(doc.Components.Schemas, name)
	}
	for path, item := range doc.Paths {
		for _, op := range []*huma.Operation{item.Post, item.Put, item.Patch, item.Delete} {
			if op != nil && reportsEffect(op) {
				describeEffect(doc, op)
			}
			if op != nil && op.RequestBody != nil {
				errorsOf(op, http.StatusBadRequest, http.StatusRequestTimeout, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType)
			}
		}
		for _, op := range []*huma.Operation{item.Get, item.Post, item.Put} {
			if op != nil && isAwaitable(op) {
				describeWait(doc, op)
			}
		}
		if item.Get == nil {
			continue
		}
		describeOn(item.Get)
		errorsOf(item.Get, http.StatusMisdirectedRequest) // a strong read on the standby
		if singleObject(path) {
			header(item.Get, "ETag", "The revision, for If-Match.")
		}
		if singleObject(path) && item.Put != nil {
			header(item.Put, "ETag", "The revision, for If-Match.")
		}
		if singleObject(path) && item.Patch != nil {
			header(item.Patch, "ETag", "The revision, for If-Match.")
		}
		if pagedBy[item.Get.OperationID] != "" || cursorOf[item.Get.OperationID] != "" {
			header(item.Get, "Link", "The next page (rel=next), if there is one.")
		}
	}
}

// hostFields are the fields that name a host of failover groups, by schema.
var hostFields = map[string]string{
	"Group": "hosts", "GroupStatus": "hosts nodes may_run_on", "GroupState": "host to", "GroupFailure": "host", "GroupHostState": "host",
	"GroupOnHostStatus": "host", "GroupWord": "host", "GroupPlace": "host", "GroupFate": "to", "NodeOutcome": "node",
	"MirrorRecord": "outdated accept reverted", "Maintenance": "member", "FenceHostFencing": "host", "LbService": "director",
}

// admitNodes lets those fields of a schema name a node of a pair, although they have the type of a member.
func admitNodes(schemas huma.Registry, name string) {
	ofMember := memberSchema{}.Schema(nil).Description
	for field := range strings.FieldsSeq(hostFields[name]) {
		p := schemas.Map()[name].Properties[field]
		p = cmp.Or(p.Items, p)
		p.Enum = nil
		if p.Description == ofMember {
			p.Description = "The host of manager a or b, or a node of a pair."
		}
	}
}

// admitNodesInRequests does that for the schemas that validate requests.
func admitNodesInRequests(schemas huma.Registry) {
	for _, t := range []reflect.Type{reflect.TypeFor[futago.Group](), reflect.TypeFor[futago.GroupWord]()} {
		schemas.Schema(t, true, t.Name())
		admitNodes(schemas, t.Name())
	}
}
