// Package faultdetail has the values of incident.FaultDetail that are not part of the public API. They count down from
// the end of its range.
package faultdetail

// Loop marks the evictions or shutdowns of a consumer that keeps restarting.
const Loop = 255
