package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

const (
	// revisionKey is where the private state has the ETag of the object that the state describes.
	revisionKey = "revision"
	// importedKey marks a state that has only the object's name.
	importedKey = "imported"
	// adoptedKey marks a state whose shared attributes come from an import, and not from a configuration.
	adoptedKey = "adopted"
	// lenient has the manager accept the spellings of files.
	lenient = "&lenient=true"
	// inUsePatience is how long a removal waits for that of the objects that use it.
	inUsePatience = 10 * time.Second
)

// object is a resource of any kind. Its state keeps the configuration's spelling for as long as the manager finds no difference.
type object struct {
	kind *kind
	api  *client
}

var (
	_ resource.ResourceWithConfigure   = (*object)(nil)
	_ resource.ResourceWithImportState = (*object)(nil)
	_ resource.ResourceWithModifyPlan  = (*object)(nil)
)

func (o *object) Metadata(_ context.Context, req resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = req.ProviderTypeName + "_" + o.kind.Resource
}

func (o *object) Schema(_ context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = o.kind.schema()
}

func (o *object) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	o.api, _ = req.ProviderData.(*client) // there is none during validation, or while the provider's settings are unknown
}

// attributesIn returns a copy of a resource's attributes.
func attributesIn(state tftypes.Value) attributes {
	var shared attributes
	_ = state.As(&shared) // a resource is an object
	return maps.Clone(shared)
}

// nameOf returns the name in a state or plan. It is empty for settings, and while it is unknown.
func (o *object) nameOf(state tftypes.Value) (name string) {
	if o.kind.Key != "" {
		_ = attributesIn(state)[o.kind.Key].As(&name) // a name is a string
	}
	return name
}

// pathOf returns the REST path of the object in a state or plan.
func (o *object) pathOf(state tftypes.Value) string {
	if o.kind.Key == "" {
		return o.kind.Path
	}
	return o.kind.Path + "/" + url.PathEscape(o.nameOf(state))
}

// dropped reports whether the prior state has an attribute that the plan lacks.
func dropped(f field, planned, prior tftypes.Value) bool {
	return attributesIn(planned)[f.Name].IsNull() && !attributesIn(prior)[f.Name].IsNull()
}

// changeOf returns the path and options of a change.
func (o *object) changeOf(path string) string {
	return fmt.Sprintf("%s?declarative=true&force=%t", path, o.api.force)
}

// writeOf returns the request that makes the object as planned. A shared attribute that the prior state has, and the plan lacks, is emptied.
func (o *object) writeOf(planned, prior tftypes.Value) (request, error) {
	r := request{method: http.MethodPut, path: o.changeOf(o.pathOf(planned)) + lenient}
	members, err := encodeMembers(o.kind.Fields, planned, o.kind.Merged)
	if err != nil {
		return r, err
	}
	o.endPauses(members, prior)
	for _, f := range o.kind.Fields {
		empties := f.Shared && dropped(f, planned, prior)
		if empties && f.Type == typeList {
			members[f.Key] = json.RawMessage("[]")
		} else if empties {
			members[f.Key] = json.RawMessage("{}")
		}
	}
	if o.kind.Merged {
		r.method = http.MethodPatch
	}
	r.body, err = json.Marshal(members)
	return r, err
}

// send passes the warnings of a request on.
func (o *object) send(ctx context.Context, r request, to *diag.Diagnostics) (reply, error) {
	answer, err := o.api.do(ctx, r)
	for _, text := range answer.header.Values("Futago-Warning") {
		to.AddWarning("Futago's warning about a "+o.kind.Resource, text)
	}
	return answer, err
}

func revisionOf(answer reply) []byte {
	tag, _ := json.Marshal(answer.header.Get("ETag")) // a string
	return tag
}

func (o *object) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	answer, err := o.create(ctx, req.Plan.Raw, &resp.Diagnostics)
	state := req.Plan.Raw
	if err == nil && o.kind.Issued {
		state, err = o.withComputed(state, answer.body)
	}
	if err != nil {
		resp.Diagnostics.AddError("Cannot create the "+o.kind.Resource, err.Error())
		return
	}
	resp.State.Raw = state
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, revisionKey, revisionOf(answer))...)
}

func (o *object) create(ctx context.Context, planned tftypes.Value, warnings *diag.Diagnostics) (reply, error) {
	r, err := o.writeOf(planned, planned)
	if err != nil {
		return reply{}, err
	}
	r.creates = !o.kind.Preexists && !o.kind.Posted
	switch {
	case o.kind.Posted:
		r.method, r.path = http.MethodPost, o.changeOf(o.kind.Path)+lenient
	case o.kind.Merged && o.kind.Key != "":
		r.path += "&create=true"
	}
	answer, err := o.send(ctx, r, warnings)
	if statusOf(err) == http.StatusPreconditionFailed {
		err = errors.New("it exists already; import it, or choose another name")
	}
	return answer, err
}

// withComputed adds what the manager has issued to a plan.
func (o *object) withComputed(planned tftypes.Value, issued json.RawMessage) (tftypes.Value, error) {
	got, err := decodeMembers(o.kind.Fields, planned.Type(), issued)
	if err != nil {
		return planned, err
	}
	values := attributesIn(planned)
	for _, f := range o.kind.Fields {
		if f.Computed {
			values[f.Name] = got[f.Name]
		}
	}
	return tftypes.NewValue(planned.Type(), values), nil
}

func (o *object) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	if o.api == nil {
		resp.Diagnostics.AddError("The provider's settings are not known yet", "Apply what they depend on first, with -target.")
		return
	}
	stored, err := o.api.do(ctx, request{method: http.MethodGet, path: o.pathOf(req.State.Raw) + "?consistency=strong&declarative=true"})
	if statusOf(err) == http.StatusNotFound {
		resp.State.RemoveResource(ctx)
		return
	}
	known, _ := req.Private.GetKey(ctx, revisionKey) // the keys are valid
	imported, _ := req.Private.GetKey(ctx, importedKey)
	current := imported == nil && (o.kind.Issued || string(known) == string(revisionOf(stored)))
	drifted := o.kind.Fields
	if err == nil && !current && imported == nil {
		drifted, err = o.drift(ctx, req.State.Raw)
	}
	if err == nil && !current {
		resp.State.Raw, err = o.stateOf(req.State.Raw, stored.body, drifted, imported != nil)
	}
	if err == nil && imported != nil {
		o.noteHidden(stored.body, &resp.Diagnostics)
		resp.Diagnostics.Append(resp.Private.SetKey(ctx, adoptedKey, []byte("true"))...)
	}
	if err != nil {
		resp.Diagnostics.AddError("Cannot read the "+o.kind.Resource, err.Error())
		return
	}
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, revisionKey, revisionOf(stored))...)
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, importedKey, nil)...)
}

// report is what a write would do.
type report struct {
	Effect  string
	Changes []struct {
		Kind   string
		Fields []struct{ Path string }
	}
}

// drift returns the attributes in which a state may differ from the stored object. The manager
// decides by a dry run, because only it knows the defaults and the secrets.
func (o *object) drift(ctx context.Context, state tftypes.Value) ([]field, error) {
	r, err := o.writeOf(state, state)
	if err != nil {
		return nil, err
	}
	r.path, r.reports = r.path+"&dry_run=true", true
	answer, err := o.api.do(ctx, r)
	refused := statusOf(err) >= http.StatusBadRequest && statusOf(err) < http.StatusInternalServerError
	if refused { // as for a state that names what was removed by hand
		return o.kind.Fields, nil
	}
	if err != nil {
		return nil, err
	}
	var would report
	err = json.Unmarshal(answer.body, &would)
	return o.kind.fieldsIn(would), err
}

// fieldsIn returns the attributes that a report concerns. Shared ones are stored in other objects, so they always count.
func (k *kind) fieldsIn(r report) (list []field) {
	if r.Effect == "unchanged" {
		return nil
	}
	differing := map[string]bool{}
	for _, change := range r.Changes {
		for i := 0; "/api/v1/"+change.Kind == k.Path && i < len(change.Fields); i++ {
			key, _, _ := strings.Cut(strings.ReplaceAll(change.Fields[i].Path, "[", "."), ".")
			differing[key] = true
		}
	}
	for _, f := range k.Fields {
		if f.Shared || differing[f.Key] {
			list = append(list, f)
		}
		delete(differing, f.Key)
	}
	if len(list) == 0 || len(differing) > 0 { // it is stored under another name, as a password is
		return k.Fields
	}
	return list
}

// stateOf returns a state with some attributes from the stored object. Shared ones that it lacks stay
// unset, except that an imported node gets those that are not empty.
func (o *object) stateOf(prior tftypes.Value, stored json.RawMessage, taken []field, imported bool) (tftypes.Value, error) {
	got, err := decodeMembers(taken, prior.Type(), o.withoutOthersPauses(stored, prior))
	if err != nil {
		return prior, err
	}
	values := attributesIn(prior)
	for _, f := range taken {
		adopts := imported && o.kind.Resource == "node" && f.Shared && len(knownNames(got[f.Name])) > 0
		if !f.Shared || adopts || !values[f.Name].IsNull() {
			values[f.Name] = got[f.Name]
		}
	}
	return tftypes.NewValue(prior.Type(), values), nil
}

func (o *object) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var answer reply
	prior := req.State.Raw
	if adopted, _ := req.Private.GetKey(ctx, adoptedKey); adopted != nil { // no configuration has dropped anything
		prior = req.Plan.Raw
	}
	r, err := o.writeOf(req.Plan.Raw, prior)
	if err == nil {
		answer, err = o.send(ctx, r, &resp.Diagnostics)
	}
	if err != nil {
		resp.Diagnostics.AddError("Cannot change the "+o.kind.Resource, err.Error())
		return
	}
	resp.State.Raw = req.Plan.Raw
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, adoptedKey, nil)...)
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, revisionKey, revisionOf(answer))...)
}

// Delete removes the object. Settings always exist, and keep their values.
func (o *object) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	if o.kind.Key == "" {
		return
	}
	r := request{method: http.MethodDelete, path: o.changeOf(o.pathOf(req.State.Raw))}
	_, err := o.send(ctx, r, &resp.Diagnostics)
	for deadline := time.Now().Add(inUsePatience); statusOf(err) == http.StatusConflict && time.Now().Before(deadline) && pause(ctx, 2*retryPause); {
		_, err = o.send(ctx, r, &resp.Diagnostics)
	}
	if statusOf(err) == http.StatusConflict {
		err = fmt.Errorf("%w\n\nIf this apply also stops using it, or renames it, give it lifecycle { create_before_destroy = true }. "+
			"If its resource block is gone, restore the block with that setting and apply, and then delete it", err)
	}
	if err != nil && statusOf(err) != http.StatusNotFound {
		resp.Diagnostics.AddError("Cannot remove the "+o.kind.Resource, err.Error())
	}
}

func (o *object) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	t := resp.State.Schema.Type().TerraformType(ctx)
	values, _ := decodeMembers(o.kind.Fields, t, json.RawMessage("{}")) // all are unset
	if o.kind.Key != "" {
		values[o.kind.Key] = tftypes.NewValue(tftypes.String, req.ID)
	}
	resp.State.Raw = tftypes.NewValue(t, values)
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, importedKey, []byte("true"))...)
}
