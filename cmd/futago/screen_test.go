package main

import "testing"

func TestRecoverIsNotAdvisedForFenceDevices(t *testing.T) {
	findings := []string{"host a has no fence device", "fence device bmc-b of host b is failing"}
	if !onlyFenceDevices(findings) {
		t.Error("recover is advised for devices")
	}
	if onlyFenceDevices(append(findings, "manager b does not answer")) {
		t.Error("recover is not advised for a lost manager")
	}
}
