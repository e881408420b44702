// Package snmpagent is what package device asks of a device, and probes/snmp provides.
package snmpagent

// Variable is an OID with its value as text: decimal for a number, hexadecimal for binary data.
type Variable struct {
	OID   string `json:"oid"`
	Value string `json:"value"`
	Label string `json:"label,omitempty" doc:"The name that a MIB gives the value."`
}

// Agent answers for a device. OIDs are numeric, without a leading dot.
type Agent interface {
	// Get returns "" if there is no such variable.
	Get(oid string) (string, error)
	// Walk returns the variables below an OID, by the rest of theirs.
	Walk(oid string) (map[string]string, error)
	// After returns at least one and at most count of the variables after an OID, or none at the end.
	After(oid string, count int) ([]Variable, error)
}
