// Package clusterversion numbers the sets of log entries and apply rules.
//
// Every member must apply the log identically. A cluster therefore stays at its
// version until all members support a higher one and a log entry raises it.
package clusterversion

import (
	"fmt"
	"strconv"
)

// Version is a cluster version.
type Version = uint32

const (
	// V1 is release 5137cdf, which neither reports nor stores a version.
	V1 Version = 1
	// V2 is release 49042ad.
	V2 Version = 2
	// V3 is release 0.3.0, commit f5aa50a2.
	V3 Version = 3
	// V4 is release 0.4.0, commit 9a576699.
	V4 Version = 4
	// V5 is release 0.5.0, commit be66d99d.
	V5 Version = 5
	// V6 is release 0.6.0, commit 9c1f68a8.
	V6 Version = 6
	// V7 is release 0.7.0, commit 22baa2c2.
	V7 Version = 7
	// V8 is release 0.8.0, commit 6e1e58e4.
	V8 Version = 8
	// V9 is release 0.9.0.
	V9 Version = 9
	// Floor is the lowest version at which a leader works. It first raises an older cluster to it,
	// so only apply and the sessions of jobs meet earlier ones.
	Floor = V8
	// Supported is the highest version that this build can apply.
	Supported = V9
)

// StateName is the database's state row that holds the version.
const StateName = "cluster version"

// Encode returns the stored form of v.
func Encode(v Version) []byte { return strconv.AppendUint(nil, uint64(v), 10) }

// Decode is the inverse of [Encode]. No data means [V1].
func Decode(b []byte) (Version, error) {
	if len(b) == 0 {
		return V1, nil
	}
	v, err := strconv.ParseUint(string(b), 10, 32)
	if err != nil {
		return 0, fmt.Errorf("cluster version: %w", err)
	}
	return Version(v), nil
}

// Release completes the sentence "install Futago ... or newer", which older
// builds print when they find an entry or a database of version v.
func Release(v Version) string { return fmt.Sprintf("with cluster version %d", v) }
