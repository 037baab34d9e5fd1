//go:build !js

package main

import "time"

func loadZone(name string) (*time.Location, error) { return time.LoadLocation(name) }
