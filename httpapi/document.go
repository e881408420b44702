package httpapi

import (
	"net/http"

	"github.com/danielgtaylor/huma/v2"
)

var documentTags = []*huma.Tag{
	{Name: "status", Description: "Redundancy and diagnostics."},
	{Name: "events", Description: "Events, alerts and monitor results."},
	{Name: "repository", Description: "Nodes and scopes."},
	{Name: "settings", Description: "Configuration objects."},
	{Name: "accounts", Description: "Users, tokens and the audit trail."},
	{Name: "agents", Description: "Agents and their enrolment."},
	{Name: "cluster", Description: "Membership, switchovers and backups."},
	{Name: "runs", Description: "Commands on nodes."},
	{Name: "jobs", Description: "Job units, job sessions and triggers."},
	{Name: "groups", Description: "Failover groups."},
}

// complete adds the responses and headers that the framework cannot infer from a handler.
func complete(doc *huma.OpenAPI) {
	header := func(op *huma.Operation, name, description string) {
		ok := op.Responses["200"]
		if ok.Headers == nil {
			ok.Headers = map[string]*huma.Param{}
		}
		ok.Headers[name] = &huma.Param{Schema: text(description)}
	}
	// An event that apply creates is no member's.
	member := doc.Components.Schemas.Map()["InternalField"].Properties["member"]
	member.Enum = append(member.Enum, "")
	for path, item := range doc.Paths {
		for _, op := range []*huma.Operation{item.Post, item.Put, item.Delete} {
			if op != nil && op.RequestBody != nil {
				errorsOf(op, http.StatusBadRequest, http.StatusRequestTimeout, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType)
			}
		}
		if item.Get == nil {
			continue
		}
		errorsOf(item.Get, http.StatusMisdirectedRequest) // a strong read on the standby
		if singleObject(path) {
			header(item.Get, "ETag", "The revision, for If-Match.")
		}
		if pagedBy[item.Get.OperationID] != "" {
			header(item.Get, "Link", "The next page (rel=next), if there is one.")
		}
	}
}
