// Package importer has what the converters of other systems' configurations share.
package importer

// The effects of a [Note].
const (
	LeftOut      = "left out"
	Approximated = "approximated"
)

// Note names something that does not work as it did in the other system. It contains no secret.
type Note struct {
	Effect string `json:"effect"`
	Where  string `json:"where"`
	Text   string `json:"text"`
}
