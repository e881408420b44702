// Package sitelife tests a site that grows from one host to two zones, with the manual's commands.
package sitelife
