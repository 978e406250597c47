# A project of its own, as yours would be: cmake -B build && cmake --build build, once bellwether is installed.
cmake_minimum_required(VERSION 4.4)
project(bellwether_examples LANGUAGES C CXX)

find_package(bellwether REQUIRED)

add_executable(worker worker.cpp)
target_link_libraries(worker PRIVATE bellwether::client)
target_compile_features(worker PRIVATE cxx_std_23)

add_executable(who_leads who_leads.c)
target_link_libraries(who_leads PRIVATE bellwether::c)
target_compile_features(who_leads PRIVATE c_std_23)
