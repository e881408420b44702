package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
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
)

func (o *object) Metadata(_ context.Context, req resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = req.ProviderTypeName + "_" + o.kind.Resource
}

func (o *object) Schema(_ context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = o.kind.schema()
}

func (o *object) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	o.api, _ = req.ProviderData.(*client) // there is none during validation
}

// attributesIn returns a copy of a resource's attributes.
func attributesIn(state tftypes.Value) attributes {
	var shared attributes
	_ = state.As(&shared) // a resource is an object
	return maps.Clone(shared)
}

// pathOf returns the REST path of the object in a state or plan.
func (o *object) pathOf(state tftypes.Value) string {
	if o.kind.Key == "" {
		return o.kind.Path
	}
	var name string
	_ = attributesIn(state)[o.kind.Key].As(&name) // a name is a string
	return o.kind.Path + "/" + url.PathEscape(name)
}

// writeOf returns the request that makes the object as planned. A shared attribute that the prior state has, and the plan lacks, is emptied.
func (o *object) writeOf(planned, prior tftypes.Value) (request, error) {
	r := request{method: http.MethodPut, path: o.pathOf(planned)}
	members, err := encodeMembers(o.kind.Fields, planned, o.kind.Merged)
	if err != nil {
		return r, err
	}
	before := attributesIn(prior)
	for _, f := range o.kind.Fields {
		dropped := f.Shared && members[f.Key] == nil && !before[f.Name].IsNull()
		if dropped && f.Type == typeList {
			members[f.Key] = json.RawMessage("[]")
		} else if dropped {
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
		r.method, r.path = http.MethodPost, o.kind.Path
	case o.kind.Merged && o.kind.Key != "":
		r.path += "?create=true"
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
	stored, err := o.api.do(ctx, request{method: http.MethodGet, path: o.pathOf(req.State.Raw) + "?consistency=strong"})
	if statusOf(err) == http.StatusNotFound {
		resp.State.RemoveResource(ctx)
		return
	}
	known, _ := req.Private.GetKey(ctx, revisionKey) // the keys are valid
	imported, _ := req.Private.GetKey(ctx, importedKey)
	current := false
	if err == nil && imported == nil {
		current, err = o.describes(ctx, req.State.Raw, string(known) == string(revisionOf(stored)))
	}
	if err == nil && !current {
		resp.State.Raw, err = o.stateOf(req.State.Raw, stored.body)
	}
	if err != nil {
		resp.Diagnostics.AddError("Cannot read the "+o.kind.Resource, err.Error())
		return
	}
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, revisionKey, revisionOf(stored))...)
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, importedKey, nil)...)
}

// describes reports whether a state means the same as the stored object. Unless that has the known revision, the
// manager decides by a dry run, because only it knows the defaults and the secrets.
func (o *object) describes(ctx context.Context, state tftypes.Value, sameRevision bool) (bool, error) {
	if sameRevision || o.kind.Issued {
		return true, nil
	}
	r, err := o.writeOf(state, state)
	if err != nil {
		return false, err
	}
	r.path += "?dry_run=true"
	answer, err := o.api.do(ctx, r)
	refused := statusOf(err) >= http.StatusBadRequest && statusOf(err) < http.StatusInternalServerError
	if refused { // as for a state that names what was removed by hand
		return false, nil
	}
	return answer.header.Get("Futago-Effect") == "unchanged", err
}

// stateOf returns a stored object as a state. Shared attributes that the prior state lacks stay unset.
func (o *object) stateOf(prior tftypes.Value, stored json.RawMessage) (tftypes.Value, error) {
	values, err := decodeMembers(o.kind.Fields, prior.Type(), stored)
	if err != nil {
		return prior, err
	}
	before := attributesIn(prior)
	for _, f := range o.kind.Fields {
		if f.Shared && before[f.Name].IsNull() {
			values[f.Name] = before[f.Name]
		}
	}
	return tftypes.NewValue(prior.Type(), values), nil
}

func (o *object) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var answer reply
	r, err := o.writeOf(req.Plan.Raw, req.State.Raw)
	if err == nil {
		answer, err = o.send(ctx, r, &resp.Diagnostics)
	}
	if err != nil {
		resp.Diagnostics.AddError("Cannot change the "+o.kind.Resource, err.Error())
		return
	}
	resp.State.Raw = req.Plan.Raw
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, revisionKey, revisionOf(answer))...)
}

// Delete removes the object. Settings always exist, and keep their values.
func (o *object) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	if o.kind.Key == "" {
		return
	}
	r := request{method: http.MethodDelete, path: fmt.Sprintf("%s?force=%t", o.pathOf(req.State.Raw), o.api.force)}
	remove := func() error {
		if o.kind.Resource == "node" && !o.api.force {
			if err := o.api.refuseCascade(ctx, o.pathOf(req.State.Raw)); err != nil {
				return err
			}
		}
		_, err := o.send(ctx, r, &resp.Diagnostics)
		return err
	}
	err := remove()
	for deadline := time.Now().Add(inUsePatience); statusOf(err) == http.StatusConflict && time.Now().Before(deadline) && pause(ctx, 2*retryPause); {
		err = remove()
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
