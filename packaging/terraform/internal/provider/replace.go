package provider

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// OpenTofu replaces an object by removing and creating it. The removal takes it out of other objects,
// and those are not part of the plan, so nothing would put it back.

// maxLosses is how many losses a refusal names.
const maxLosses = 10

// link is a reference to an object.
type link struct {
	Kind, Object, Field string
	Pattern             bool
}

// placed is what nodes and scopes have besides their own fields.
type placed struct {
	Scopes, Nodes []string
	Templates     map[string]struct{}
}

// checkReplacement refuses to create an object that exists, if its removal would lose what the plan does not restore.
func (o *object) checkReplacement(ctx context.Context, planned tftypes.Value) error {
	name := o.nameOf(planned)
	detaches := slices.Contains([]string{"node", "scope", "template"}, o.kind.Resource) || o.api.force
	if name == "" || !detaches {
		return nil
	}
	losses, err := o.lossesOf(ctx, planned)
	if statusOf(err) == http.StatusNotFound {
		return nil
	}
	if err != nil || len(losses) == 0 {
		return err
	}
	return fmt.Errorf("%s %s exists already, and replacing it would take it out of these for good, or fail: %s. "+
		"Change it in place instead: leave out -replace and replace_triggered_by, or run tofu untaint. "+
		"To rename it, change its %s and set create_before_destroy. If it is not in the state, import it",
		o.kind.Resource, name, strings.Join(losses[:min(len(losses), maxLosses)], ", "), o.kind.Key)
}

func (o *object) lossesOf(ctx context.Context, planned tftypes.Value) (losses []string, _ error) {
	var stored placed
	var into *placed
	if o.kind.Resource == "node" || o.kind.Resource == "scope" {
		into = &stored
	}
	if err := get(ctx, o.api, o.pathOf(planned)+"?consistency=strong&declarative=true", into); err != nil {
		return nil, err
	}
	if o.kind.Resource == "template" {
		return o.monitorsOf(ctx, o.nameOf(planned))
	}
	values := attributesIn(planned)
	for attribute, names := range map[string][]string{"scopes": stored.Scopes, "nodes": stored.Nodes, "templates": slices.Collect(maps.Keys(stored.Templates))} {
		restored := knownNames(values[attribute])
		for _, name := range names {
			if !slices.Contains(restored, name) {
				losses = append(losses, strings.TrimSuffix(attribute, "s")+" "+name)
			}
		}
	}
	users, err := o.usersOf(ctx, o.nameOf(planned))
	losses = append(losses, users...)
	slices.Sort(losses)
	return slices.Compact(losses), err
}

// monitorsOf returns the monitors of a template. They go with it, and creating it gives it to no node.
func (o *object) monitorsOf(ctx context.Context, template string) (names []string, _ error) {
	var monitors []struct {
		Name string
		From struct{ Template string }
	}
	err := get(ctx, o.api, "/api/v1/monitors?consistency=strong", &monitors)
	for _, m := range monitors {
		if m.From.Template == template {
			names = append(names, "monitor "+m.Name)
		}
	}
	return names, err
}

// knownNames returns the strings of a list or the keys of a map, as far as the plan knows them.
func knownNames(v tftypes.Value) (names []string) {
	if !v.IsKnown() || v.IsNull() {
		return nil
	}
	var entries attributes
	if v.As(&entries) == nil {
		return slices.Collect(maps.Keys(entries))
	}
	var list []tftypes.Value
	_ = v.As(&list) // it is one of the two
	for _, item := range list {
		var name string
		if item.As(&name) == nil {
			names = append(names, name)
		}
	}
	return names
}

// usersOf returns the objects whose checks or messages depend on their reference to this one.
func (o *object) usersOf(ctx context.Context, name string) (users []string, _ error) {
	if o.kind.Resource != "node" && !o.api.force { // the removal is refused
		return nil, nil
	}
	var links []link
	to := strings.TrimPrefix(o.kind.Path, "/api/v1/") + "/" + name
	if err := get(ctx, o.api, "/api/v1/references?to="+url.QueryEscape(to), &links); err != nil {
		return nil, err
	}
	for _, l := range links {
		isException := l.Kind == "silence" || slices.Contains([]string{"uses", "overrides", "except"}, l.Field)
		if !l.Pattern && !isException && !o.isCopy(ctx, l) {
			users = append(users, l.Kind+" "+l.Object)
		}
	}
	return users, nil
}

// isCopy reports whether a template has created the object of a link for this node, and will do so again.
func (o *object) isCopy(ctx context.Context, l link) bool {
	plural := map[string]string{"monitor": "monitors", "dependency": "dependencies"}[l.Kind]
	var user struct{ From struct{ Template string } }
	if plural == "" || o.kind.Resource != "node" {
		return false
	}
	err := get(ctx, o.api, "/api/v1/"+plural+"/"+url.PathEscape(l.Object), &user)
	return err == nil && user.From.Template != ""
}
