package config

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// ByteSize is a number of bytes, written like "256MiB" or as a plain number.
type ByteSize int64

// byteUnits are tried from the longest suffix down.
var byteUnits = []struct {
	suffix string
	factor int64
}{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}, {"", 1}}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (b *ByteSize) UnmarshalText(text []byte) error {
	s := strings.TrimSpace(string(text))
	for _, u := range byteUnits {
		num, ok := strings.CutSuffix(strings.ToLower(s), strings.ToLower(u.suffix))
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(num), 10, 64)
		if err != nil || n < 0 || n > math.MaxInt64/u.factor {
			break
		}
		*b = ByteSize(n * u.factor)
		return nil
	}
	return futago.Errorf(futago.CodeInvalid, "%q is not a valid size", s).WithAction("write it like 512KiB, 64MiB or 1GiB")
}

// MarshalText implements [encoding.TextMarshaler].
func (b ByteSize) MarshalText() ([]byte, error) {
	for _, u := range byteUnits[:3] {
		if b > 0 && int64(b)%u.factor == 0 {
			return fmt.Appendf(nil, "%d%s", int64(b)/u.factor, u.suffix), nil
		}
	}
	return fmt.Appendf(nil, "%d", int64(b)), nil
}
