package provider

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// assumingVersion is the cluster version from which a dry run can assume that every object exists.
const assumingVersion = 7

var (
	// independent are the resources whose validity depends only on the objects that they name.
	// For the others, an object that the same plan removes could cause a refusal.
	independent = []string{"calendar", "channel", "dashboard", "dependency", "display", "job_unit", "monitor", "node", "route", "rule", "silence", "template", "trigger"}
	// namedOnly are the resources of which others need only the existence.
	namedOnly = []string{"channel", "node", "scope"}
	// implied are the resources that others use without naming them.
	implied = []string{"mib", "profile", "tzdata_release"}
)

// pending has the objects that the current plan creates or changes, so far. OpenTofu plans
// each resource after those that it refers to. It is safe for concurrent use.
type pending struct {
	mu      sync.Mutex
	objects []pendingObject
}

type pendingObject struct{ resource, name string }

func (p *pending) add(o pendingObject) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.objects = append(p.objects, o)
}

// affects reports whether the validity of a body may depend on the content of another pending object.
func (p *pending) affects(self pendingObject, body json.RawMessage) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.objects, func(o pendingObject) bool {
		named := bytes.Contains(body, []byte(strconv.Quote(o.name))) && !slices.Contains(namedOnly, o.resource)
		return o != self && (named || slices.Contains(implied, o.resource))
	})
}

// ModifyPlan changes nothing. It fails a plan whose apply would be refused, or would leave checks missing.
func (o *object) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	planned, prior := req.Plan.Raw, req.State.Raw
	if planned.Equal(prior) {
		return
	}
	isRenamed := !planned.IsNull() && !prior.IsNull() && o.kind.Key != "" && o.nameOf(planned) != o.nameOf(prior)
	if planned.IsNull() || isRenamed {
		o.previewRemoval(ctx, prior, &resp.Diagnostics)
	}
	if planned.IsNull() {
		return
	}
	err := o.checkSelectors(planned)
	if err == nil && o.api != nil {
		o.api.pending.add(pendingObject{o.kind.Resource, o.nameOf(planned)})
		err = o.dryRun(ctx, planned, prior, &resp.Diagnostics)
	}
	if err == nil && o.api != nil && prior.IsNull() {
		err = o.checkReplacement(ctx, planned)
	}
	if err != nil {
		resp.Diagnostics.AddError("Cannot plan the "+o.kind.Resource, err.Error())
	}
	adopted, _ := req.Private.GetKey(ctx, adoptedKey) // the key is valid
	for _, f := range o.kind.Fields {
		if adopted != nil && f.Shared && dropped(f, planned, prior) {
			resp.Diagnostics.AddWarning("The imported "+f.Name+" stay as they are", "The configuration does not set them. To remove them, set an empty value.")
		}
	}
}

// selectors are the attributes of a silence that select everything if they are missing.
var selectors = []string{"on", "alerts", "priorities", "keys", "units", "variables", "labels"}

// checkSelectors refuses a silence's selector that is set but empty, as a variable's list can become.
func (o *object) checkSelectors(planned tftypes.Value) error {
	values := attributesIn(planned)
	for i := 0; o.kind.Resource == "silence" && i < len(selectors); i++ {
		v := values[selectors[i]]
		if !v.IsKnown() || v.IsNull() {
			continue
		}
		var list []tftypes.Value
		var entries attributes
		_, _ = v.As(&list), v.As(&entries) // it is one of the two
		if len(list)+len(entries) == 0 {
			return fmt.Errorf("%s is empty, which would select every alert; leave it out if you mean that, or give the silence a count of 0", selectors[i])
		}
	}
	return nil
}

// dryRun passes on the warnings that the apply would get, and returns its refusal if that is certain.
func (o *object) dryRun(ctx context.Context, planned, prior tftypes.Value, warnings *diag.Diagnostics) error {
	if !planned.IsFullyKnown() || o.kind.Posted || !o.api.assumes(ctx) {
		return nil
	}
	if prior.IsNull() {
		prior = planned
	}
	r, err := o.writeOf(planned, prior)
	if err != nil {
		return err
	}
	r.path += "&dry_run=true"
	if o.kind.Merged && o.kind.Key != "" {
		r.path += "&create=true"
	}
	if o.kind.Resource == "node" {
		r.path += "&create_scopes=true"
	}
	assuming := r
	assuming.path += "&assume=*:*"
	answer, err := o.api.do(ctx, assuming)
	if err == nil && answer.header.Get("Futago-Warning") != "" {
		// Its warnings also name the objects that the plan is yet to create. If there are such, this fails and gives none.
		_, _ = o.send(ctx, r, warnings)
	}
	refusal, refused := errors.AsType[*problem](err)
	if !refused || refusal.status != http.StatusUnprocessableEntity {
		return nil // a plan needs neither a leader nor the permission to write
	}
	self := pendingObject{o.kind.Resource, o.nameOf(planned)}
	certain := slices.Contains(independent, o.kind.Resource) && !o.api.pending.affects(self, r.body)
	if certain || len(refusal.Errors) > 0 {
		return refusal
	}
	return nil
}

// assumes reports whether the managers' dry runs can assume that every object exists.
func (c *client) assumes(ctx context.Context) bool {
	c.versionOnce.Do(func() {
		_ = get(ctx, c, "/api/v1/status", &c.status) // without it, only the apply validates
	})
	return c.status.ClusterVersion >= assumingVersion
}
