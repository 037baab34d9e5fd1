<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="simulate check" tests="6" failures="0" errors="0">
  <testsuite name="ops/a.toml" tests="3" failures="0" errors="0" file="ops/a.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/a.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/a.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/a.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/a.toml"></testcase>
  </testsuite>
  <testsuite name="slow-poll" tests="3" failures="0" errors="0" file="slow-poll">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run slow-poll --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="slow-poll"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="slow-poll"></testcase>
    <testcase name="state(orders) == Stable" classname="slow-poll"></testcase>
  </testsuite>
</testsuites>
