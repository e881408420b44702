package charset

import "strings"

// OfNode returns the character set that a node's variables name for its output, or "".
func OfNode(variables map[string]string) string {
	return strings.ToLower(variables["charset"])
}
