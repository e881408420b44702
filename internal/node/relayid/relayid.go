// Package relayid defines the values of via, which monitors, nodes and scopes share.
package relayid

import "github.com/futago/futago/internal/futago"

// Leader has the leader check, whatever the node or its scopes say. It is not a valid ID.
const Leader futago.FacilityID = "_leader"

// Agent has each node's own agent check, against its own host. Only a monitor can have it.
const Agent futago.FacilityID = "_agent"

// Valid reports whether id may be a via.
func Valid(id futago.FacilityID) bool {
	return id == Leader || id.Valid() && id != futago.ScopeUnregistered
}
