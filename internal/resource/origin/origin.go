// Package origin declares how a monitor or dependency records the template that created it.
package origin

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// maxCandidates is the most templates that a site can have, with the shipped ones.
const maxCandidates = 300

// TemplateOrigin names the template that an object belongs to. The site's own objects have none.
type TemplateOrigin struct {
	Template   string   `json:"template,omitempty" doc:"The template that created it."`
	Member     string   `json:"member,omitempty" doc:"The monitor's name in the template."`
	Name       string   `json:"name,omitempty" doc:"The name that the template gave it. A copy under another name is the site's own."`
	Version    string   `json:"version,omitempty" doc:"The version of the template that the monitor was made from."`
	Former     string   `json:"former,omitempty" doc:"The name that it had until a monitor of the site's own took that name."`
	Candidates []string `json:"candidates,omitempty" doc:"Instead of template: the templates that may have created it in an earlier release."`

	Use        string `json:"use,omitzero" doc:"The name of the node's use, if it has the template for a further service."`
	Standalone bool   `json:"standalone,omitzero" doc:"The node has this copy by itself, because the scope with the template's name is the site's own."`
	Replaces   bool   `json:"replaces,omitzero" doc:"This copy checks its node in place of the template's shared monitor."`
	Exported   string `json:"exported,omitzero" doc:"The earlier version that the monitor has in the applied files. The cluster keeps that definition."`
}

// Owner returns the name of the template, or "" for an object that belongs to none.
func (o *TemplateOrigin) Owner() string {
	if o == nil {
		return ""
	}
	return o.Template
}

// Validate names the first invalid field. A missing origin is valid.
func (o *TemplateOrigin) Validate() error {
	if o == nil {
		return nil
	}
	if len(o.Candidates) > maxCandidates {
		return futago.Errorf(futago.CodeInvalid, "from: is not a valid origin").WithAction("remove it")
	}
	for _, name := range slices.Concat([]string{o.Template, o.Member, o.Name, o.Version, o.Former, o.Use, o.Exported}, o.Candidates) {
		if name != "" && !futago.FacilityID(name).Valid() {
			return futago.Errorf(futago.CodeInvalid, "from: %q is not a valid name", name)
		}
	}
	return nil
}

// Settle returns the origin to store when the object called name is written. A write without an
// origin keeps the stored one, and so does a write with that of another object. An empty origin
// makes the object the site's own.
func Settle(name string, written, stored *TemplateOrigin) *TemplateOrigin {
	if written == nil {
		return stored
	}
	if written.Name != "" && written.Name != name {
		return stored
	}
	if written.Template == "" && len(written.Candidates) == 0 {
		return nil
	}
	settled := *written
	settled.Name = name
	if settled.Template != "" && settled.Template == stored.Owner() { // an earlier client or file omits these
		settled.Version = cmp.Or(settled.Version, stored.Version)
		settled.Use = cmp.Or(settled.Use, stored.Use)
		settled.Standalone = settled.Standalone || stored.Standalone
		settled.Replaces = settled.Replaces || stored.Replaces
	}
	if settled.Template != "" {
		settled.Candidates = nil
	}
	return &settled
}
