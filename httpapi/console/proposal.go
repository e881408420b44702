package console

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/discovery"
)

// proposedRow is a node that a scan would add or change.
type proposedRow struct{ ID, Address, Kind, Templates, Parents, Change string }

func proposedRowOf(n *discovery.ProposedNode) proposedRow {
	parents := make([]string, len(n.Parents))
	for i, id := range n.Parents {
		parents[i] = string(id)
	}
	row := proposedRow{
		ID: string(n.ID), Address: n.Address.String(), Kind: cmp.Or(cmp.Or(n.Inventory, &futago.Inventory{}).Model, string(n.Platform)),
		Templates: strings.Join(n.Templates, ", "), Parents: strings.Join(parents, ", "), Change: strings.Join(n.Changes, "; "),
	}
	if n.New {
		row.Change = "New host"
	}
	return row
}

// proposalTable returns nil unless the request names a scan that has ended. The page's script follows any other.
func (c *console) proposalTable(r *http.Request) (*table[proposedRow], error) {
	id, _ := strconv.ParseUint(r.URL.Query().Get("scan"), 10, 64) // 0 if it names none
	if id == 0 {
		return nil, nil
	}
	proposal, err := c.o.Proposal(r, id)
	if futago.CodeOf(err) == futago.CodeNotFound { // a standby may not have it yet
		return nil, nil
	}
	if proposal == nil || err != nil {
		return nil, err
	}
	rows := make([]proposedRow, len(proposal.Nodes))
	for i := range rows {
		rows[i] = proposedRowOf(&proposal.Nodes[i])
	}
	t := newTable(r, rows, "", []column[proposedRow]{
		{Key: "id", Title: "Name", Text: func(n proposedRow) string { return n.ID }},
		{Key: "address", Title: "Address", Text: func(n proposedRow) string { return n.Address }},
		{Key: "kind", Title: "Kind", Text: func(n proposedRow) string { return n.Kind }},
		{Key: "templates", Title: "What to monitor", Text: func(n proposedRow) string { return n.Templates }},
		{Key: "parents", Title: "Reached through", Text: func(n proposedRow) string { return n.Parents }},
		{Key: "change", Title: "Change", Translated: true, Text: func(n proposedRow) string { return n.Change }},
	}...)
	t.Form = "scan-form"
	return t, nil
}
