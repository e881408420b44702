package mergepatch

import "slices"

// The members of a scope's patch that change its list of nodes. A merge patch alone can only replace a list.
const (
	AddNodes  = "add_nodes"
	DropNodes = "drop_nodes"
)

// ChangeMembers carries out [AddNodes] and [DropNodes] in a merged scope, and removes them.
// It leaves values of a wrong type in the list of nodes to the scope's schema.
func ChangeMembers(scope Object) {
	added, _ := scope[AddNodes].([]any)
	dropped, _ := scope[DropNodes].([]any)
	delete(scope, AddNodes)
	delete(scope, DropNodes)
	nodes, isList := scope["nodes"].([]any)
	if len(added)+len(dropped) == 0 || !isList && scope["nodes"] != nil {
		return
	}
	drops := map[string]bool{}
	for _, node := range dropped {
		id, _ := node.(string)
		drops[id] = true
	}
	kept := []any{}
	for _, node := range slices.Concat(nodes, added) {
		id, _ := node.(string)
		if !drops[id] {
			kept = append(kept, node)
		}
	}
	scope["nodes"] = kept
}
