package monitors

import (
	"encoding/json"

	"github.com/futago/futago/internal/monitoring"
)

// Below cluster version 5, a stored memory is only the list of used items.

func (m memory) belowV5() memory { return memory{Memory: monitoring.Memory{Used: m.Used}} }

func encodeUsed(keys []string) []byte {
	if len(keys) == 0 {
		return nil
	}
	value, _ := json.Marshal(keys) // strings always encode
	return value
}

func decodeUsed(value []byte) (m memory) {
	_ = json.Unmarshal(value, &m.Used) // the next result replaces a damaged one
	return m
}
