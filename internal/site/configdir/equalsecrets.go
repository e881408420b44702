package configdir

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/effect"
)

// Only the manager can compare a secret with the stored one, so these functions ask it in a dry
// run. Without its answer the secret counts as changed, and the write itself reports any error.

// repeatsSecrets reports whether an object differs from the stored one only by having its secrets
// in plain text. For declared kinds, the validation reports that.
func (p *Plan) repeatsSecrets(ctx context.Context, s section, stored json.RawMessage, o object) bool {
	if !s.info.OwnRoutes || stored == nil {
		return false
	}
	masked, _ := s.edit(o.doc, p.secrets.mask) // canonical documents decode
	if bytes.Equal(masked, o.doc) {
		return false
	}
	var answer effect.Receiver
	c := p.client.WithoutWarnings().WithReceiver(&answer)
	_, err := s.send(ctx, c, newKey(), batch{objects: []object{o}, assumed: p.missing.named(o.refs)}, true)
	return err == nil && answer.Report.Effect == effect.Unchanged
}

// compareNodeSecrets masks the secrets of the nodes that only repeat what is stored.
func (p *Plan) compareNodeSecrets(ctx context.Context, x *node.Index, nodes []futago.Node) {
	p.noteUnstoredOfNodes(x, nodes)
	p.keepNodeSecrets(x, nodes)
	for part := range slices.Chunk(nodes, batchFacilities) {
		candidates := differingOnlyInSecrets(x, part)
		for len(candidates) > 0 {
			candidates = candidates[p.maskEqualNodes(ctx, candidates):]
		}
	}
}

// differingOnlyInSecrets returns the nodes that have a secret in plain text, and would change nothing without it.
func differingOnlyInSecrets(x *node.Index, nodes []futago.Node) (list []*futago.Node) {
	e := x.Edit()
	for i := range nodes {
		masked := node.MaskedNode(nodes[i])
		if !reflect.DeepEqual(masked, nodes[i]) && e.PutNode(masked) == nil {
			list = append(list, &nodes[i])
		}
	}
	if len(list) == 0 {
		return nil
	}
	change, err := e.Change()
	if err != nil {
		return nil
	}
	differs := map[futago.FacilityID]bool{}
	for i := range change.Nodes {
		differs[change.Nodes[i].ID] = true
	}
	return slices.DeleteFunc(list, func(n *futago.Node) bool { return differs[n.ID] })
}

// maskEqualNodes asks about as many nodes as fit one request, and returns their number.
func (p *Plan) maskEqualNodes(ctx context.Context, nodes []*futago.Node) int {
	var request struct {
		Nodes []json.RawMessage `json:"nodes"`
	}
	for size := 0; size < batchBytes && len(request.Nodes) < len(nodes); {
		// WithSecrets copies what encoding spoils. Neither can fail for a node that an edit has accepted.
		n, _ := nodes[len(request.Nodes)].WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) { return s, nil })
		doc, _ := Encode(&n)
		request.Nodes, size = append(request.Nodes, doc), size+len(doc)
	}
	nodes = nodes[:len(request.Nodes)]
	var reply struct{ Differences []node.Difference }
	err := p.client.WithoutWarnings().Do(ctx, http.MethodPut, repositoryRoute+"?dry_run=true", newKey(), request, &reply)
	differs := map[futago.FacilityID]bool{}
	for _, d := range reply.Differences {
		differs[d.ID] = true
	}
	for _, n := range nodes {
		if err == nil && !differs[n.ID] {
			*n = node.MaskedNode(*n)
		}
	}
	return len(nodes)
}
