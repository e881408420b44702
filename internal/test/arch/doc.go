// Package arch tests the rules of docs/development/architecture.md: the layout, the order of imports, and a deterministic apply.
package arch
