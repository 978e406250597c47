# ctest reads this after it has asked each GoogleTest program of `programs` for its tests. Each test gets one of the kinds
# of README.md: that of its folder, but for the exceptions here. The lists hold regular expressions for their names.

# They use up processors, memory or descriptors, or must have a processor within a short lease. So each runs alone.
set(flood
    Flood "\\.ConnectionLimiterInRealTime" "\\.HttpInRealTime" LocalProcessesInRealTime AThousandComeAndGo
    "(AStranger|AMember)InRealTime.*(Hundred|MoreConnections|WithoutEnd)"
    "BenchInRealTime\\.(Measures|DoesNotCallAMeshQuiet)" ACheckThatHangsOnAllHosts ItsDaemonGotNoProcessor
    ThatNeverReadsItsHeartbeats ARotationOfAllKeys IsToldTheLeaderAtOnce)

# They search through random or all histories.
set(long AYearOf AllEdits "^explore_tests" "^sim_tests")

# They need other programs, or an installation.
set(integration IsOneThatSystemdTakes "ClientExampleInRealTime\\.(AWorker|AProgramInC)")

set(timed "^system_tests")
set(unit ".")

# They have limits for speed, which count only with `tests/run.py PRESET benchmark`. They keep their kind, too.
set(benchmark
    "/FloodInRealTime" "\\.(ConnectionLimiter|Http|LocalProcesses|OtherUsers|AStranger|AMember|AnImpostor|ThievesOfRoutingIds)InRealTime"
    AThousandComeAndGo TheNextHostDoesNotWaitForTheLease TheNextCommandStartsWithoutWaitingForALease
    AnswersAboutAsFastAsTheClock ThatNobodyReadsStallsNobody)

foreach(program IN LISTS programs)
    # A program that was not built has one test, which fails.
    list(APPEND all ${${program}_TESTS} ${program}_NOT_BUILT)
endforeach()
set(without_kind ${all})
foreach(kind IN ITEMS flood long integration timed unit)
    list(JOIN ${kind} "|" pattern)
    set(${kind}_tests ${without_kind})
    list(FILTER ${kind}_tests INCLUDE REGEX "${pattern}")
    list(FILTER without_kind EXCLUDE REGEX "${pattern}")
    set_tests_properties(${${kind}_tests} PROPERTIES LABELS ${kind})
endforeach()
list(JOIN benchmark "|" pattern)
list(FILTER all INCLUDE REGEX "${pattern}")
set_tests_properties(${all} PROPERTIES LABELS benchmark)
set_tests_properties(${flood_tests} PROPERTIES RUN_SERIAL ON)
