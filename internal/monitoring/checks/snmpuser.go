package checks

import (
	"errors"
	"strings"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// snmpFailure returns the result of a failed SNMP request. If the agent has rejected the user, it names the setting to check.
func snmpFailure(access *futago.SNMPAccess, err error) monitoring.Result {
	r, field := monitoring.Failure(err), ""
	switch {
	case access.User == nil:
	case errors.Is(err, gosnmp.ErrDecryption), errors.Is(err, gosnmp.ErrUnknownSecurityLevel):
		field = "priv_pass"
	case errors.Is(err, gosnmp.ErrWrongDigest), errors.Is(err, gosnmp.ErrUnknownUsername),
		strings.Contains(err.Error(), "incoming packet is not authentic"): // gosnmp's has no type
		field = "auth_pass"
	}
	if field != "" {
		r[0].Detail = r[0].Message
		r[0] = r[0].Saying(alertfact.SNMPUserRejected.New(access.User.Name, field, ""))
	}
	return r
}
