// Package advice simulates changes that may fix a group's stuck rebalances, evictions or frequent rebalances.
//
// Propose reads candidates from the recorded chain of waiting. Verify adds structural fixes and runs each candidate on the
// report's seed. It then repeats those that had an effect with jitter, other seeds and longer faults. Values are round
// and derive from the length of faults, never from their timing.
//
// Each option changes one setting, so changes that only help together are not found. Package tuning searches those.
//
//	report, err := check.Run(ctx, loaded)
//	if err != nil {
//		return err
//	}
//	err = advice.Verify(ctx, &report, loaded.Scenario, advice.Options{Load: source.Load})
package advice
